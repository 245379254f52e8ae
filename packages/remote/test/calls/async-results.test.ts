import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { blockEventLoop } from '../helpers/block.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

const REPORTS = {
  read: async () => Readable.from(['Report of ', 'May']).on('data', () => undefined),
  fail: async () => new Readable({ read: () => undefined }).destroy(new Error('No converter')),
  block: (): void => blockEventLoop(20),
  pad: (): string => 'x'.repeat(2000),
}

for (const { name, options } of TRANSPORTS)
  describe(`a stream that an async method returns at once, over ${name}`, () => {
    const { context, daemon: start } = useFixtures()

    for (const [where, before] of [
      ['at once', undefined],
      ['from the backlog', 'block'],
      ['after its caller has caught up', 'pad'],
    ] as const)
      it(`keeps its data and its error if the call begins ${where}`, async () => {
        const daemon = await start({ ...options, maxUnread: 1000 })
        daemon.provide('com.foo.reports', REPORTS)
        const reports = context(options).connect<typeof REPORTS>(daemon.address, 'com.foo.reports')
        const [, items] = await Promise.all([
          before && reports[before](),
          collect(reports.read()),
          assert.rejects(collect(reports.fail()), /No converter/),
        ])
        assert.deepEqual(items, ['Report of ', 'May'])
      })
  })
