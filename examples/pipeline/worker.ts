// The middle stage: pulls paths, and pushes the digest of each file.

import { CzmqError, Pull, Push } from 'czmq'
import { hashFile } from './files.ts'
import type { Result } from './pipeline.ts'

const [worker, folder = '', tasksEndpoint = '', repliesEndpoint = ''] = process.argv.slice(2)
const tasks = new Pull({ senders: 1 })
const replies = new Push({ linger: 0 })

try {
  // Take no work that has nowhere to go. The waits have a limit, because the main program may have been killed
  replies.connect(repliesEndpoint)
  await replies.waitForPeers(1, { timeout: 60_000 })
  tasks.connect(tasksEndpoint)
  await tasks.waitForPeers(1, { timeout: 60_000 })

  for await (const [index, path = Buffer.of()] of tasks) {
    const result: Result = { index: Number(index), worker: Number(worker), ...hashFile(folder, path) }
    await replies.sendJson(result)
  }
  await replies.end()
} catch (error) {
  // Another stage has failed, and its own error is the one to read
  if (!(error instanceof CzmqError && error.code === 'ECONNRESET')) throw error
  process.exitCode = 1
}
