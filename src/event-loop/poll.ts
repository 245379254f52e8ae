import { clearInterval, clearTimeout, queueMicrotask, setInterval, setTimeout } from '../common/timers.ts'
import { addExitHook } from '../handles/exit-hook.ts'
import { bindThreadEnd, closeDescriptorAtThreadEnd } from '../raw/closing/thread-end.ts'
import { DONTWAIT } from '../raw/generated/constants.ts'
import { bindDrain, drainFrames, receiveInto } from '../raw/io/drain.ts'
import { bindMessages, sendFrame } from '../raw/io/messages.ts'
import { descriptorCalls } from '../raw/system/descriptors.ts'
import { poolUser } from './thread-pool.ts'
import type { IoBackend, Watcher } from './watcher.ts'

/**
 * The backend without the addon. One `poll(2)` call at a time runs in libuv's thread pool. It waits for the
 * descriptors of all referenced watchers (those that keep the process alive), and for a pipe that wakes it
 * when that set changes. The call has a timeout, because a worker cannot be terminated until the call
 * returns.
 *
 * A running `poll(2)` keeps the process alive, so a timer checks the unreferenced descriptors instead.
 */

/** The interval at which unreferenced descriptors are checked. */
const IDLE_INTERVAL_MS = 50

interface WatcherState {
  readonly descriptor: number
  readonly onReady: () => void
  started: boolean
  referenced: boolean
}

/** The watchers that are started and referenced. */
const referencedWatchers = new Set<WatcherState>()
/** All started watchers. */
const startedWatchers = new Set<WatcherState>()
let idleTimer: NodeJS.Timeout | undefined
let wakePipeEnds: [number, number] | undefined
/** The watchers of the running `poll(2)`; null if none is running. */
let polledWatchers: Set<WatcherState> | null = null
let isPollScheduled = false
/** The timer for the next check. It is used instead of `poll(2)` while the thread pool is nearly full. */
let pauseTimer: NodeJS.Timeout | undefined

/**
 * Returns the `poll(2)` backend. Its C functions are bound now, when the first socket is created, and not on
 * first use. Terminating a worker while it is binding a function can abort the process.
 */
export function pollBackend(): IoBackend {
  const { yieldCore } = descriptorCalls()
  bindDrain()
  bindMessages()
  bindThreadEnd()
  return {
    kind: 'poll',
    watch,
    yieldCore,
    drain: drainFrames,
    receiveInto: receiveInto,
    sender:
      (socket) =>
      (frame, flags = DONTWAIT) =>
        sendFrame(socket, frame, flags),
  }
}

function watch(descriptor: number, onReady: () => void): Watcher {
  wakePipe()
  const self: WatcherState = { descriptor, onReady, started: false, referenced: false }
  const set = (change: Partial<WatcherState>) => () => {
    Object.assign(self, change)
    updateWatcher(self)
  }
  return {
    start: set({ started: true }),
    stop: set({ started: false }),
    ref: set({ referenced: true }),
    unref: set({ referenced: false }),
    close: set({ started: false, referenced: false }),
  }
}

function updateWatcher(self: WatcherState): void {
  if (self.started) addStarted(self)
  else removeStarted(self)

  const wanted = self.started && self.referenced
  if (wanted) referencedWatchers.add(self)
  else referencedWatchers.delete(self)

  if (polledWatchers) {
    if (wanted && !polledWatchers.has(self)) wake()
    else if (referencedWatchers.size === 0) wake()
    return
  }

  if (referencedWatchers.size === 0) clearTimeout(pauseTimer)
  if (wanted && !isPollScheduled) {
    isPollScheduled = true
    queueMicrotask(startPoll)
  }
}

function addStarted(self: WatcherState): void {
  startedWatchers.add(self)
  idleTimer ??= setInterval(pollIdle, IDLE_INTERVAL_MS).unref()
}

function removeStarted(self: WatcherState): void {
  if (!startedWatchers.delete(self) || startedWatchers.size > 0) return
  clearInterval(idleTimer)
  idleTimer = undefined
}

function pollIdle(): void {
  const members = [...startedWatchers].filter((each) => !each.referenced)
  if (members.length === 0) return
  const ready = descriptorCalls().pollNow(members.map((each) => each.descriptor))
  members.forEach((each, index) => {
    if (ready[index] && each.started) each.onReady()
  })
}

function wake(): void {
  if (wakePipeEnds) descriptorCalls().writeByte(wakePipeEnds[1])
}

function wakePipe(): [number, number] {
  if (!wakePipeEnds) {
    wakePipeEnds = descriptorCalls().pipe()
    for (const end of wakePipeEnds) closeDescriptorAtThreadEnd(end)
    addExitHook({ end: wake })
  }
  return wakePipeEnds
}

function startPoll(): void {
  isPollScheduled = false
  clearTimeout(pauseTimer)
  if (polledWatchers || referencedWatchers.size === 0) return

  const [wakeEnd] = wakePipe()
  const members = [...referencedWatchers]
  const descriptors = [wakeEnd, ...members.map((each) => each.descriptor)]

  const { inPool, milliseconds } = poolUser().begin()
  if (inPool) {
    polledWatchers = new Set(members)
    descriptorCalls().poll(descriptors, milliseconds, (ready) => notifyReady(members, ready))
    return
  }

  const ready = descriptorCalls().pollNow(descriptors)
  if (ready.includes(true)) notifyReady(members, ready)
  else pauseTimer = setTimeout(resumeAfterPause, milliseconds)
}

function resumeAfterPause(): void {
  poolUser().end(false)
  startPoll()
}

function notifyReady(members: WatcherState[], [woken = false, ...ready]: boolean[]): void {
  polledWatchers = null
  poolUser().end(woken || ready.includes(true))
  if (woken) descriptorCalls().drain(wakePipe()[0])
  try {
    members.forEach((each, index) => {
      if (ready[index] && each.started) each.onReady()
    })
  } finally {
    // If a callback threw, the next poll notifies the remaining watchers
    startPoll()
  }
}
