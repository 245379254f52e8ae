import assert from 'node:assert/strict'
import * as czmq from '../../src/index.ts'
import { pageText } from './blocks.ts'

const {
  Pair,
  Push,
  Pull,
  Publisher,
  Subscriber,
  XPublisher,
  XSubscriber,
  Request,
  Reply,
  Dealer,
  Router,
  Stream,
} = czmq
const classes = [
  ...[Pair, Push, Pull, Publisher, Subscriber, XPublisher, XSubscriber],
  ...[Request, Reply, Dealer, Router, Stream],
]

/** The rows of the page: the option, its classes unless all have it, and its name in C. */
const rows = [
  ...pageText('options.md').matchAll(/^\| `(\w+)` \| (?:(`(?!ZMQ_)[^|]*`) \| )?(?:`ZMQ_\w+`|none \|)/gm),
].map(([, name = '', on]) => ({ name, on: on?.match(/\w+/g) ?? null }))

function propertiesOf({ prototype }: { prototype: object }): Map<string, PropertyDescriptor> {
  const found = new Map<string, PropertyDescriptor>()
  for (let each: object = prototype; each !== Object.prototype; each = Object.getPrototypeOf(each) as object)
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(each)))
      if (property.get && !found.has(name)) found.set(name, property)
  return found
}

describe('the page of options', () => {
  it('lists every writable property of every class', () => {
    for (const each of classes)
      for (const [name, { set }] of propertiesOf(each)) {
        const isListed = rows.some((row) => row.name === name && (row.on?.includes(each.name) ?? true))
        assert.ok(!set || isListed, `${each.name}.${name}`)
      }
  })

  it('lists only properties that exist', () => {
    assert.ok(rows.length > 80)
    for (const { name, on } of rows)
      for (const each of classes)
        if (on?.includes(each.name)) assert.ok(propertiesOf(each).has(name), `${each.name}.${name}`)
    for (const { name } of rows)
      assert.ok(
        classes.some((each) => propertiesOf(each).has(name)),
        name,
      )
  })
})
