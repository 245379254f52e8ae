import assert from 'node:assert/strict'
import { Subscriber, XPublisher } from '../../src/index.ts'
import { upTo } from '../sockets/ends.ts'
import { createIpcAddresses, endPrograms, start } from './program.ts'

describe('the last-value cache example', () => {
  afterEach(endPrograms)

  it('sends more values to a new subscriber than the default high-water mark allows', async () => {
    const [input = '', output = ''] = createIpcAddresses(2)
    const cache = start('last-value-cache/cache', input, output)
    using publisher = new XPublisher({ noDrop: true, linger: 0 })
    using subscriber = new Subscriber({ receiveHighWaterMark: 1, receiveTimeout: 30_000 })
    const topics = upTo(2000).map((each) => String(each).padEnd(1000, '.'))
    publisher.connect(input)
    await publisher.receive()
    await publisher.sendMany(topics.map((each) => [each, 'set']))
    await cache.printed(2 + topics.length)
    subscriber.subscribe()
    subscriber.connect(output)
    for (const each of topics) assert.equal(String(await subscriber.receive()), `${each},set`)
    await cache.end()
  })

  it('sends the last values to a late subscriber, and then all updates', async () => {
    const [input = '', output = ''] = createIpcAddresses(2)
    const cache = start('last-value-cache/cache', input, output)
    const publisher = start('last-value-cache/publisher', input)
    publisher.say('weather.berlin rain')
    publisher.say('weather.rome sunny')
    publisher.say('traffic.berlin jam')
    publisher.say('weather.berlin snow')
    await cache.line(/weather.berlin is snow/)

    const late = start('last-value-cache/subscriber', output, 'weather.')
    assert.deepEqual((await late.printed(2)).sort(), ['weather.berlin: snow', 'weather.rome: sunny'])
    publisher.say('weather.rome fog')
    await late.line(/^weather.rome: fog$/)

    // The last values stay cached after the publisher is killed
    await publisher.kill()
    const later = start('last-value-cache/subscriber', output, '')
    assert.deepEqual((await later.printed(3)).sort(), [
      'traffic.berlin: jam',
      'weather.berlin: snow',
      'weather.rome: fog',
    ])

    // A new cache is empty until something is published. Subscribers reconnect to it by themselves
    await cache.kill()
    const anew = start('last-value-cache/cache', input, output)
    const other = start('last-value-cache/publisher', input)
    other.say('weather.oslo ice')
    await late.line(/^weather.oslo: ice$/)
    await later.line(/^weather.oslo: ice$/)
    assert.equal(late.lines.length, 4, 'nothing was told twice')
    other.finish()
    await other.endsWith(0)
    await late.end('SIGINT')
    await Promise.all([later.end(), anew.end()])
  })
})
