// libzmq does not report when it has finished its work, so these functions ask Linux. They block.

import { readdirSync, readFileSync } from 'node:fs'
import { zmq, zsock, zstr } from '../../../src/index.ts'

/** libzmq adds a random delay of up to the same length. */
export const RECONNECT_INTERVAL_MS = 10
export const HEARTBEAT_INTERVAL_MS = 50
const POLL_INTERVAL_MS = 0.2
/** The column of /proc/net/softnet_stat that counts the packets which a processor has yet to deliver. */
const BACKLOG_COLUMN = 11

const neverNotified = new Int32Array(new SharedArrayBuffer(4))
let statusFiles: string[] = []

/** Waits until libzmq's threads are all asleep at the same moment, and no packet is on its way to them. */
export function waitUntilIdle(): void {
  for (;;) {
    const before = readThreads()
    if (
      before.every((each) => each.startsWith('S')) &&
      !waitsForLock() &&
      !hasBacklog() &&
      `${before}` === `${readThreads()}`
    )
      return
    Atomics.wait(neverNotified, 0, 0, POLL_INTERVAL_MS)
  }
}

/** Returns the state of each thread, and how often it has fallen asleep. */
function readThreads(): string[] {
  // A new thread gets its name only once it runs
  while (statusFiles.length < 2) {
    statusFiles = readdirSync('/proc/self/task')
      .map((id) => `/proc/self/task/${id}/status`)
      .filter((file) => readFileSync(file, 'utf8').includes('ZMQbg'))
  }
  return statusFiles.map(
    (file) => `${readFileSync(file, 'utf8').match(/(?<=^(?:State|voluntary_ctxt_switches):\t)\w+/gm)}`,
  )
}

/** Such a thread sleeps, too, but in the middle of its work. */
function waitsForLock(): boolean {
  return statusFiles.some((file) => readFileSync(file.replace(/status$/, 'wchan'), 'utf8').includes('futex'))
}

function hasBacklog(): boolean {
  const rows = readFileSync('/proc/net/softnet_stat', 'utf8').split('\n')
  return rows.some((row) => Number.parseInt(row.split(' ')[BACKLOG_COLUMN] ?? '0', 16) > 0)
}

/**
 * Waits until libzmq has run each timer that is due within `delay` ms. Its timers run in order, so this
 * starts a later one, for a reconnection, and waits for that connection.
 */
export function waitForTimers(delay: number): void {
  const address = `ipc://@czmq-test-timers-${crypto.randomUUID()}`
  const [push, pull] = [zsock.new(zmq.PUSH), zsock.new(zmq.PULL)]
  waitUntilIdle()
  zsock.setReconnectIvl(push, delay + 1)
  zsock.connect(push, address)
  waitUntilIdle()
  zsock.bind(pull, address)
  zstr.send(push, 'connected')
  zstr.recv(pull)
  zsock.destroy(push)
  zsock.destroy(pull)
  waitUntilIdle()
}
