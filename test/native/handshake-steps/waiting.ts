import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import type { Api } from './api.ts'

const POLL_INTERVAL_MS = 10
/** More than the number of times that a handshake crosses the relay. */
const SETTLING_ROUNDS = 8

let nextPoll: Promise<void> | undefined

/** Polls without a deadline. All callers share one timer, because there are many. */
export async function waitUntil(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) {
    nextPoll ??= setTimeout(POLL_INTERVAL_MS).then(() => {
      nextPoll = undefined
    })
    await nextPoll
  }
}

/**
 * Lets libzmq's threads and the relays catch up, by opening and closing connections that need all of them. This
 * puts an event at its step, even on a busy machine. Each thread handles its commands in order.
 */
export async function settle(api: Api): Promise<void> {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  for (let round = 0; round < SETTLING_ROUNDS; round++) {
    const close = api.probe(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`)
    const [connection] = (await once(server, 'connection')) as [Socket]
    close()
    await new Promise((resolve) =>
      connection
        .on('error', () => {})
        .on('close', resolve)
        .resume(),
    )
  }
  server.close()
}
