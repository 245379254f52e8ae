import { randomUUID } from 'node:crypto'
import { platform } from '../../common/platform.ts'
import { bindLazily, inProcess } from '../binding/lazy.ts'
import { native } from '../binding/native.ts'
import { runActor, untrackActor } from '../closing/worker-cleanup.ts'
import * as zmq from '../generated/constants.ts'
import { hasMoreFrames, receiveBytes, receiveText, sendBytes } from '../io/messages.ts'
import { lastErrno } from '../library/errno.ts'
import { hasRoomForContext } from '../system/headroom.ts'
import { joinWithin, runJoinable } from '../system/native-threads.ts'
import type { Pointer } from '../types.ts'
import { type ActorContext, newActorContext } from './zbeacon-context.ts'

/**
 * A `zbeacon` actor of libczmq 4, on its own thread. The actor uses one socket both to receive commands and
 * to deliver beacons, and an invalid command aborts the process. Code that reads beacons must therefore be
 * unable to send to that socket. So the actor's socket is a DEALER with two peers: `control`, which sends the
 * commands, and `output`, a PULL socket that receives the beacons.
 *
 * All beacons must go to `output`, but a DEALER sends to its peers in turn. It skips a peer whose queue is
 * full, so the queue of `control` is filled before the actor starts, and is never read. If the queue of
 * `output` is also full, beacons are dropped. The pipe of an ordinary `zactor` would block the actor instead,
 * and with it all commands.
 *
 * All signals are blocked in the thread, because a signal would stop the actor.
 */
export interface Actor {
  /** The actor's own socket. */
  readonly pipe: Pointer<'void'>
  /** The socket for sending commands. */
  readonly control: Pointer<'void'>
  /**
   * The socket for receiving beacons, as the sender's address and the data. If its queue is full, beacons are
   * dropped.
   */
  readonly output: Pointer<'void'>
  readonly thread: bigint
  readonly context: ActorContext
}

/** The timeout for steps that an actor normally completes immediately. */
const TIMEOUT_MS = 5000

let headroomErrno = 0

/** Whether the system can provide the descriptors and threads for two actors. If not, errno is set. */
export function hasRoomForActors(): boolean {
  const hasRoom = hasRoomForContext(5)
  headroomErrno = hasRoom ? 0 : lastErrno()
  return hasRoom
}

/**
 * Returns the errno with which the last actor lacked descriptors, threads or sockets; otherwise 0. The value is
 * saved because repeating the check could succeed, if resources have been released since.
 */
export function lastHeadroomErrno(): number {
  return headroomErrno
}

/**
 * Starts an actor on a UDP port; returns null if it cannot listen there. Call {@link hasRoomForActors} first.
 */
export function startActor(port: number): { actor: Actor; hostname: string } | null {
  const sockets = openSockets()
  if (!sockets) return null
  const thread = startThread(sockets)
  if (thread === null) {
    closeAll(sockets)
    return null
  }
  const actor = { ...sockets, thread }
  const hostname = configure(actor, port)
  if (hostname) return { actor, hostname }
  stopActor(actor)
  return null
}

/**
 * Configures the actor's port, and returns the address of its interface. The result is empty or null if there
 * is no interface or the port is in use.
 */
function configure({ output, control }: Actor, port: number): string | null {
  const started = receiveWithRetry(() => receiveBytes(output, 0)) !== null
  if (!started || !sendCommand({ control }, 'CONFIGURE', String(port))) return null
  const hostname = receiveWithRetry(() => receiveText(output, 0))
  setIntegerOption(output, zmq.RCVTIMEO, -1)
  return hostname
}

const EINTR = 4

/** Retries a receive after `EINTR`. The wait is short, so it continues even if the signal has a listener. */
function receiveWithRetry<Result>(receive: () => Result | null): Result | null {
  let result: Result | null
  do result = receive()
  while (result === null && lastErrno() === EINTR)
  return result
}

type Sockets = Omit<Actor, 'thread'>

/** Creates and connects the actor's sockets; returns null if too many sockets are open. */
function openSockets(): Sockets | null {
  const context = newActorContext()
  const made = [zmq.DEALER, zmq.DEALER, zmq.PULL].map((type) => {
    const socket = context.open(type)
    if (!socket) headroomErrno = lastErrno()
    return socket
  })
  const [pipe, control, output] = made
  if (!pipe || !control || !output) {
    for (const each of made) if (each) context.close(each)
    context.end()
    return null
  }
  const sockets = { pipe, control, output, context }
  connect(sockets)
  return sockets
}

/**
 * Connects the three sockets, and then unbinds the endpoint, so that no other socket can connect to the
 * actor.
 */
function connect({ pipe, control, output }: Sockets): void {
  const endpoint = `inproc://zbeacon-${randomUUID()}`
  for (const each of [pipe, control, output]) setIntegerOption(each, zmq.LINGER, 0)
  // A later change would also make room in the queue of `control`, which would then take every second beacon
  setIntegerOption(pipe, zmq.SNDHWM, MIN_QUEUE_LENGTH)
  setIntegerOption(pipe, zmq.SNDTIMEO, 0)
  setIntegerOption(control, zmq.RCVHWM, 1)
  setIntegerOption(control, zmq.SNDTIMEO, TIMEOUT_MS)
  setIntegerOption(output, zmq.RCVTIMEO, TIMEOUT_MS)
  native.zmq_bind(pipe, endpoint)
  native.zmq_connect(control, endpoint)
  while (sendBytes(pipe, new Uint8Array(0), 0, zmq.DONTWAIT) >= 0);
  native.zmq_connect(output, endpoint)
  native.zmq_unbind(pipe, endpoint)
}

/**
 * The send high-water mark of the actor's socket. The queue of beacons holds this many, plus the receive
 * high-water mark of `output`.
 */
const MIN_QUEUE_LENGTH = 1000

function setIntegerOption(socket: Pointer, option: number, value: number): void {
  native.zmq_setsockopt(socket, option, new Uint8Array(Int32Array.of(value).buffer), 4)
}

/** Sends a command; returns false if the actor does not accept it. */
export function sendCommand(
  { control }: Pick<Actor, 'control'>,
  ...frames: (string | Uint8Array)[]
): boolean {
  return frames.every((frame, index) => {
    const bytes = typeof frame === 'string' ? Buffer.from(frame) : frame
    const flags = index < frames.length - 1 ? zmq.SNDMORE : 0
    return sendBytes(control, bytes, bytes.length, flags) >= 0
  })
}

/**
 * Stops an actor. If its thread does not end in time, its sockets stay open, because the thread still owns
 * them.
 */
export function stopActor(actor: Actor): void {
  if (actor.context.context) untrackActor(actor.context.context)
  sendCommand(actor, '$TERM')
  if (joinWithin(actor.thread, TIMEOUT_MS)) closeAll(actor)
}

function closeAll({ pipe, control, output, context }: Sockets): void {
  for (const each of [output, control, pipe]) context.close(each)
  context.end()
}

const getSignalCalls = bindLazily(
  {
    sigfillset: 'int sigfillset(void *)',
    pthreadSigmask: 'int pthread_sigmask(int, void *, void *)',
  },
  inProcess,
)

/** Starts the actor's thread with all signals blocked, because a signal would stop the actor. */
function startThread({ pipe, control, output, context: { context } }: Sockets): bigint | null {
  if (platform.isWindows) return null

  const signalCalls = getSignalCalls()
  const all = Buffer.alloc(SIGSET_SIZE)
  const before = Buffer.alloc(SIGSET_SIZE)
  signalCalls.sigfillset(all)
  signalCalls.pthreadSigmask(SIG_SETMASK, all, before)
  const thread = context
    ? runActor('zbeacon', { context, pipe, sockets: [output, control, pipe] })
    : runJoinable('zbeacon', pipe)
  signalCalls.pthreadSigmask(SIG_SETMASK, before, null)
  return thread
}

/** At least the size of a `sigset_t`. */
const SIGSET_SIZE = 128
const { SIG_SETMASK } = platform.constants

/** Receives one beacon from an actor's `output` socket; returns null if none has arrived. */
export function receiveBeacon(socket: Pointer, flags: number): { address: string; data: Buffer } | null {
  for (;;) {
    const address = receiveText(socket, flags)
    if (address === null) return null
    // Skip a lone frame, which is the rest of a message that another reader has started
    if (!hasMoreFrames()) continue
    const data = receiveBytes(socket, flags)
    if (data === null) return null
    while (hasMoreFrames()) receiveBytes(socket, flags)
    return { address, data }
  }
}
