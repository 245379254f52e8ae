import { clearInterval, clearTimeout, queueMicrotask, setInterval, setTimeout } from '../common/timers.ts'
import { beforeExit } from '../handles/exit-hook.ts'
import { DONTWAIT } from '../raw/generated/constants.ts'
import { bindDrain, drainFrames, receiveInto } from '../raw/io/drain.ts'
import { bindMessages, sendFrame } from '../raw/io/messages.ts'
import { descriptorCalls } from '../raw/system/descriptors.ts'
import { bindThreadEnd, closeDescriptorAtThreadEnd } from '../raw/threads/thread-end.ts'
import { poolUser } from './thread-pool.ts'
import type { IoBackend, Watcher } from './watcher.ts'

/**
 * The backend without the addon. One `poll(2)` at a time runs in libuv's thread pool. It covers all
 * referenced descriptors, and a pipe that wakes it when they change. It has a timeout, because terminating a
 * worker waits for it.
 *
 * A running `poll(2)` keeps the process alive, so a timer checks the unreferenced descriptors instead.
 */

/** The interval in milliseconds at which unreferenced descriptors are checked. */
const IDLE_INTERVAL = 50

interface Watched {
  readonly descriptor: number
  readonly onReady: () => void
  started: boolean
  referenced: boolean
}

/** The watchers that are started and referenced. */
const watched = new Set<Watched>()
/** All started watchers. */
const started = new Set<Watched>()
let idleTimer: NodeJS.Timeout | undefined
let pipe: [number, number] | undefined
/** The watchers of the running `poll(2)`; null if none is running. */
let waiting: Set<Watched> | null = null
let scheduled = false
/** The timer for the next check, while this thread leaves the thread pool to other work. */
let pause: NodeJS.Timeout | undefined

/**
 * Returns the `poll(2)` backend. It binds its C functions here, when the first socket is created, because
 * terminating a worker while a function is bound can abort the process.
 */
export function pollBackend(): IoBackend {
  const { yieldCore } = descriptorCalls()
  bindDrain()
  bindMessages()
  bindThreadEnd()
  return {
    way: 'poll',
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
  const self: Watched = { descriptor, onReady, started: false, referenced: false }
  const set = (change: Partial<Watched>) => () => {
    Object.assign(self, change)
    update(self)
  }
  return {
    start: set({ started: true }),
    stop: set({ started: false }),
    ref: set({ referenced: true }),
    unref: set({ referenced: false }),
    close: set({ started: false, referenced: false }),
  }
}

function update(self: Watched): void {
  if (self.started) begin(self)
  else end(self)
  const wanted = self.started && self.referenced
  if (wanted) watched.add(self)
  else watched.delete(self)
  if (waiting) {
    if (wanted && !waiting.has(self)) wake()
    else if (watched.size === 0) wake()
    return
  }
  if (watched.size === 0) clearTimeout(pause)
  if (wanted && !scheduled) {
    scheduled = true
    queueMicrotask(wait)
  }
}

function begin(self: Watched): void {
  started.add(self)
  idleTimer ??= setInterval(pollIdle, IDLE_INTERVAL).unref()
}

function end(self: Watched): void {
  if (!started.delete(self) || started.size > 0) return
  clearInterval(idleTimer)
  idleTimer = undefined
}

function pollIdle(): void {
  const members = [...started].filter((each) => !each.referenced)
  if (members.length === 0) return
  const ready = descriptorCalls().look(members.map((each) => each.descriptor))
  members.forEach((each, index) => {
    if (ready[index] && each.started) each.onReady()
  })
}

function wake(): void {
  if (pipe) descriptorCalls().poke(pipe[1])
}

function wakePipe(): [number, number] {
  if (!pipe) {
    pipe = descriptorCalls().pipe()
    for (const end of pipe) closeDescriptorAtThreadEnd(end)
    beforeExit({ end: wake })
  }
  return pipe
}

function wait(): void {
  scheduled = false
  clearTimeout(pause)
  if (waiting || watched.size === 0) return
  const [wakeEnd] = wakePipe()
  const members = [...watched]
  const descriptors = [wakeEnd, ...members.map((each) => each.descriptor)]
  const { inPool, milliseconds } = poolUser().begin()
  if (inPool) {
    waiting = new Set(members)
    descriptorCalls().poll(descriptors, milliseconds, (ready) => notify(members, ready))
    return
  }
  const ready = descriptorCalls().look(descriptors)
  if (ready.includes(true)) notify(members, ready)
  else pause = setTimeout(resume, milliseconds)
}

function resume(): void {
  poolUser().end(false)
  wait()
}

function notify(members: Watched[], [woken = false, ...ready]: boolean[]): void {
  waiting = null
  poolUser().end(woken || ready.includes(true))
  if (woken) descriptorCalls().drain(wakePipe()[0])
  try {
    members.forEach((each, index) => {
      if (ready[index] && each.started) each.onReady()
    })
  } finally {
    // If a callback threw, the next poll notifies the remaining watchers
    wait()
  }
}
