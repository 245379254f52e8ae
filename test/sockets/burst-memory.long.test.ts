import assert from 'node:assert/strict'
import { Subscriber } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'

const SUBSCRIBER_COUNT = 400
const FRAME_COUNT = 150

async function receiveBurst(address: string): Promise<void> {
  using subscriber = new Subscriber()
  subscriber.subscribe()
  subscriber.connect(address)
  for (let left = FRAME_COUNT; left > 0;)
    left -= (await subscriber.receiveMany(left, { timeout: 100_000 })).length
}

/** Returns by how many MiB a burst raises the peak memory of a publisher. */
async function measureBurst(options: string): Promise<number> {
  const address = `tcp://127.0.0.1:${await freePort('tcp')}`
  const outcome = runCode(`import { Publisher } from '$src/index.ts'
    const feed = new Publisher(${options})
    await feed.bind('${address}')
    await feed.waitForPeers(${SUBSCRIBER_COUNT})
    const before = process.resourceUsage().maxRSS
    await feed.sendMany(Array(${FRAME_COUNT}).fill(Buffer.alloc(2000)))
    await feed.end({ timeout: 100_000 })
    console.log((process.resourceUsage().maxRSS - before) / 1024)`)
  await Promise.all(Array.from({ length: SUBSCRIBER_COUNT }, () => receiveBurst(address)))
  const { code, stdout, stderr } = await outcome
  assert.equal(code, 0, stderr)
  return Number(stdout)
}

if (isLinux)
  describePatched('a burst to many subscribers', function () {
    this.timeout(240_000)

    it('does not take a long buffer for each of them', async () => {
      const usual = await measureBurst('')
      // Any other batch size switches long writes off
      const short = await measureBurst('{ outBatchSize: 8191 }')
      assert.ok(usual < short + 16, `${usual} MiB, against ${short} MiB`)
    })
  })
