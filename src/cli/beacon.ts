import { MAX_TIMER_MS } from '../../packages/shared/src/duration.ts'
import { escapeControls } from '../../packages/shared/src/terminal.ts'
import { Beacon } from '../index.ts'
import { catchSignals, interruption } from './ending.ts'
import { escapeFrame, frameToJson } from './formats.ts'
import { print } from './output.ts'
import { explainTimeoutWith } from './transfer.ts'

/** The options of `czmq beacon`. */
export interface BeaconCommandOptions {
  port: number
  interface?: string | undefined
  group?: string | undefined
  publish?: string | undefined
  interval: number
  subscribe?: string | undefined
  json?: boolean | undefined
  hex?: boolean | undefined
  count?: number | undefined
  timeout?: number | undefined
}

/** Broadcasts an announcement on the local network, and prints the announcements that it receives. */
export async function runBeacon(options: BeaconCommandOptions): Promise<void> {
  catchSignals()
  const { port, interface: name, group, publish, interval, subscribe } = options
  const beacon = new Beacon({ port, interface: name, group })
  interruption.addEventListener('abort', () => beacon.close())
  try {
    if (publish !== undefined) beacon.publish(publish, { interval })
    if (publish !== undefined && subscribe === undefined) await keepAlive(options.timeout)
    else await printAnnouncements(beacon, options)
  } finally {
    beacon.close()
  }
}

/** Keeps the process alive for `time` milliseconds, or indefinitely if `time` is undefined. */
function keepAlive(time: number | undefined): Promise<void> {
  return new Promise((resolve) => {
    // A timeout is limited to 24.8 days, so use an interval to wait indefinitely
    if (time === undefined) setInterval(() => undefined, MAX_TIMER_MS)
    else setTimeout(resolve, time)
  })
}

async function printAnnouncements(beacon: Beacon, options: BeaconCommandOptions): Promise<void> {
  const { subscribe = '', json, hex, count = Number.POSITIVE_INFINITY, timeout = -1 } = options
  beacon.subscribe(subscribe)
  for (let heard = 0; heard < count; heard++) {
    const call = beacon.receive({ timeout, signal: interruption })
    const { address, data } = await explainTimeoutWith(call, 'no announcement was received')
    const start = Buffer.from(`${address}\t`)
    const text = hex ? Buffer.from(data.toString('hex')) : process.stdout.isTTY ? escapeFrame(data) : data
    const object = { address, data: frameToJson(data) }
    const line = json ? escapeControls(JSON.stringify(object)) : Buffer.concat([start, text])
    await print(Buffer.concat([Buffer.from(line), Buffer.from('\n')]))
  }
}
