// Lets a worker learn that a listener of the main thread has received SIGINT or SIGTERM. Only the main thread can find
// that out, and it cannot be notified without a listener of its own. So the worker asks.

import { BroadcastChannel } from 'node:worker_threads'

const CHANNEL_NAME = 'czmq:stop-signal'

let workerChannel: BroadcastChannel | undefined
let wasAnswered = false

/** Makes the main thread answer its workers, once it has any. */
export function answerWorkers(hasSignal: () => boolean): void {
  process.once('worker', () => {
    const channel = openChannel((message) => {
      if (message === 'ask' && hasSignal()) channel.postMessage('stop')
    })
  })
}

/** Asks the main thread. The answer takes a moment, so only a later call can return true. */
export function askMainThread(): boolean {
  workerChannel ??= openChannel((message) => {
    wasAnswered ||= message === 'stop'
  })
  if (!wasAnswered) workerChannel.postMessage('ask')
  return wasAnswered
}

function openChannel(onMessage: (message: unknown) => void): BroadcastChannel {
  const channel = new BroadcastChannel(CHANNEL_NAME)
  channel.onmessage = ({ data }) => onMessage(data)
  channel.unref()
  return channel
}
