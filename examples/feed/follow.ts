import { CzmqError, Dealer, type Socket, Subscriber } from 'czmq'

export interface FollowOptions {
  /** The feed's addresses for changes and for snapshots. */
  addresses: readonly [string, string]
  /** The milliseconds after which silence is reported, 5000 by default. It must span several heartbeats. */
  timeout?: number
  /** Called for each socket before it connects, for example to call `curveClient`. */
  secure?: (socket: Socket) => void
  /** Ends the loop. */
  signal?: AbortSignal
}

/** `values` is the whole state of the topic. After `'silence'`, it is unknown until the next snapshot. */
export type Update =
  | { type: 'snapshot'; values: ReadonlyMap<string, unknown> }
  | { type: 'change'; values: ReadonlyMap<string, unknown>; keys: ReadonlySet<string> }
  | { type: 'silence' }

/** What a follower knows of its topic. */
interface State {
  values: Map<string, unknown>
  position: { epoch: string | undefined; number: number }
}

/**
 * Yields a snapshot of a topic, and then its changes. Each update has all changes that have arrived, so a slow loop skips
 * old values. After a gap or silence, it begins again.
 */
export async function* follow(topic: string, options: FollowOptions): AsyncGenerator<Update> {
  for (;;) {
    try {
      yield* followUntilGap(topic, options)
    } catch (error) {
      if (options.signal?.aborted) return
      if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
      yield { type: 'silence' }
    }
  }
}

async function* followUntilGap(topic: string, options: FollowOptions): AsyncGenerator<Update> {
  const { addresses, timeout = 5000, secure, signal } = options
  // The changes wait in this queue while the snapshot arrives
  using changes = new Subscriber({ linger: 0, receiveHighWaterMark: 100_000, receiveTimeout: timeout })
  secure?.(changes)
  changes.subscribe(topic)
  changes.connect(addresses[0])
  // A message proves that the subscription is active, so no change after the snapshot is missed
  await changes.receive({ signal })
  const state = await fetchSnapshot(topic, options)
  yield { type: 'snapshot', values: state.values }

  for (;;) {
    const keys = new Set<string>()
    let message: Buffer[] | null = await changes.receive({ signal })
    for (; message; message = changes.tryReceive()) {
      // A subscription also matches longer names
      if (String(message[0]) !== topic) continue
      if (apply(state, message, keys) === 'gap') return
    }
    if (keys.size > 0) yield { type: 'change', values: state.values, keys }
  }
}

/** Applies a change, and adds its key to `keys`. A heartbeat has no entry, and can only reveal a gap. */
function apply({ values, position }: State, [, positionFrame, entry]: Buffer[], keys: Set<string>) {
  const { epoch, number } = parsePosition(positionFrame)
  if (epoch !== position.epoch) return 'gap'
  if (number <= position.number) return 'known'
  if (entry === undefined || number > position.number + 1) return 'gap'

  position.number = number
  const [key, value] = JSON.parse(String(entry)) as [string, unknown?]
  if (value === undefined) values.delete(key)
  else values.set(key, value)
  keys.add(key)
  return 'applied'
}

async function fetchSnapshot(topic: string, { addresses, timeout = 5000, secure, signal }: FollowOptions) {
  // A new socket for each snapshot, so that the parts of two never mix
  using socket = new Dealer({ linger: 0, receiveTimeout: timeout })
  secure?.(socket)
  socket.connect(addresses[1])
  await socket.send(topic)

  const values = new Map<string, unknown>()
  for (;;) {
    const [part, position] = await socket.receive({ signal })
    for (const [key, value] of JSON.parse(String(part)) as [string, unknown][]) values.set(key, value)
    if (position) return { values, position: parsePosition(position) }
  }
}

function parsePosition(frame: Buffer | undefined) {
  const [epoch, number] = String(frame).split(' ')
  return { epoch, number: Number(number) }
}
