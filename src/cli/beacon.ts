import { escapeControls } from '../common/text.ts'
import { Beacon } from '../index.ts'
import { catchSignals, interruption } from './ending.ts'
import { jsonFrame, visible } from './formats.ts'
import { print } from './output.ts'
import { LONGEST } from './parsing.ts'
import { inTimeOf } from './transfer.ts'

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
export async function beacon(options: BeaconCommandOptions): Promise<void> {
  catchSignals()
  const { port, interface: name, group, publish, interval, subscribe } = options
  const one = new Beacon({ port, interface: name, group })
  interruption.addEventListener('abort', () => one.close())
  try {
    if (publish !== undefined) one.publish(publish, { interval })
    if (publish !== undefined && subscribe === undefined) await silence(options.timeout)
    else await listen(one, options)
  } finally {
    one.close()
  }
}

/** Keeps the process alive for `time` milliseconds, or indefinitely if `time` is undefined. */
function silence(time: number | undefined): Promise<void> {
  return new Promise((resolve) => {
    // A timeout is limited to 24.8 days, so use an interval to wait indefinitely
    if (time === undefined) setInterval(() => undefined, LONGEST)
    else setTimeout(resolve, time)
  })
}

async function listen(one: Beacon, options: BeaconCommandOptions): Promise<void> {
  const { subscribe = '', json, hex, count = Number.POSITIVE_INFINITY, timeout = -1 } = options
  one.subscribe(subscribe)
  for (let heard = 0; heard < count; heard++) {
    const call = one.receive({ timeout, signal: interruption })
    const { address, data } = await inTimeOf(call, 'no announcement was received')
    const start = Buffer.from(`${address}\t`)
    const text = hex ? Buffer.from(data.toString('hex')) : process.stdout.isTTY ? visible(data) : data
    const object = { address, data: jsonFrame(data) }
    const line = json ? escapeControls(JSON.stringify(object)) : Buffer.concat([start, text])
    await print(Buffer.concat([Buffer.from(line), Buffer.from('\n')]))
  }
}
