import { randomUUID } from 'node:crypto'
import { constants } from 'node:os'
import { CzmqError, errnoName } from '../../common/errors.ts'
import { monotonicTime } from '../../common/timers.ts'
import { native } from '../binding/native.ts'
import { closeAtThreadEnd } from '../closing/thread-end.ts'
import {
  closeCzmqSocket,
  closeSocket,
  closesCzmqSocketsAtExit,
  openCzmqSocket,
  openSocket,
} from '../closing/worker-cleanup.ts'
import { LINGER, PAIR, POLLIN, RCVHWM, SNDHWM } from '../generated/constants.ts'
import { TIME_SLICE_MS } from '../io/interruptible.ts'
import { bindMessages } from '../io/messages.ts'
import { poll } from '../io/poll.ts'
import { lastErrno } from '../library/errno.ts'
import { SocketField } from '../records/socket-record.ts'
import { hasRoomForWorker, hasSpareDescriptors } from '../system/headroom.ts'
import type { Pointer } from '../types.ts'
import { type AgentData, type Reply, receiveMultipart, sendMultipart } from './agent-link.ts'
import { ProgramThread } from './launch.ts'
import { onWorkerWarning } from './worker-warnings.ts'

/**
 * An agent is a worker thread that replaces CZMQ's proxy or gossip actor. CZMQ's own actors abort or hang the
 * process if a port is in use, if a peer is slow, or if an unauthenticated peer sends four invalid bytes;
 * docs/internals/c-library-faults.md has the list. An agent keeps working while the program blocks in C, does
 * not keep the process alive, and never waits for a peer.
 */

/** The sockets and thread of an agent, held by the thread that started it. */
export interface Agent {
  /** The socket for commands and their replies. */
  readonly control: Pointer<'void'>
  /** The socket on which the agent delivers updates, if it has any. */
  readonly updates: Pointer<'void'> | null
  /** The agent's worker thread. */
  readonly thread: ProgramThread
}

/**
 * How long to wait for an agent to start or reply. It normally takes a few milliseconds, but longer on a busy
 * machine.
 */
const REPLY_TIMEOUT_MS = 30_000
/** How long process exit waits for an agent, in milliseconds. */
const EXIT_TIMEOUT_MS = 3000

/** The agent of each control socket. */
const agents = new SocketField<Agent>()
const czmqSockets = new SocketField<true>()
let lastId = 0

/** Returns the agent with this control socket. */
export function agentOf(control: Pointer): Agent {
  const found = agents.get(control)
  if (!found) throw new TypeError('The agent has ended, or was not started by this thread')
  return found
}

/**
 * Starts an agent in a ZeroMQ context, and blocks until it is ready.
 *
 * @throws {@link CzmqError} `EMFILE`, `EAGAIN` when no thread can be started, `ETERM`, `ETIMEDOUT`; `EPIPE`
 *   when the thread has ended.
 */
export function startAgent(kind: AgentData['agent'], context: Pointer): Agent {
  // Bind the send and receive functions now: koffi aborts the process if it binds a function while a worker
  // is being terminated
  bindMessages()
  if (!hasRoomForWorker()) throw createAgentError(lastErrno(), 'an agent')

  const name = `inproc://czmq.agent.${randomUUID()}`
  const control = bindPair(context, name)
  let updates: Pointer<'void'> | null = null
  try {
    if (kind === 'gossip') updates = bindPair(context, `${name}.news`)
    const thread = launch({ agent: kind, context, control: name, updates: updates ? `${name}.news` : '' })
    unwrapReply(waitForReply('0', { control, thread }, REPLY_TIMEOUT_MS))
    const agent = { control, updates, thread }
    agents.set(control, agent)
    return agent
  } catch (error) {
    for (const each of [control, updates]) if (each) close(each)
    throw error
  }
}

/**
 * Binds a PAIR socket for an agent. It has no high-water marks, because an agent never waits. It lingers, so
 * that the last command arrives.
 */
function bindPair(context: Pointer, endpoint: string): Pointer<'void'> {
  const socket = hasSpareDescriptors() ? newSocket(context) : null
  if (!socket) throw createAgentError(lastErrno(), 'zmq_socket')
  closeAtThreadEnd(socket)
  native.zmq_setsockopt(socket, LINGER, new Uint8Array(Int32Array.of(-1).buffer), 4)
  for (const option of [SNDHWM, RCVHWM]) native.zmq_setsockopt(socket, option, new Uint8Array(4), 4)
  if (native.zmq_bind(socket, endpoint) === -1) {
    const errno = lastErrno()
    close(socket)
    throw createAgentError(errno, 'zmq_bind', endpoint)
  }
  return socket
}

/**
 * Opens a PAIR socket. In CZMQ's global context, it is opened through CZMQ, so that `zsys_shutdown` knows of
 * the socket and does not wait for it.
 */
function newSocket(context: Pointer): Pointer<'void'> | null {
  if (context !== native.zsys_init() || !closesCzmqSocketsAtExit()) return openSocket(context, PAIR, null)
  const socket = openCzmqSocket(PAIR)
  if (socket) czmqSockets.set(socket, true)
  return socket
}

function close(socket: Pointer): void {
  if (czmqSockets.has(socket)) closeCzmqSocket(socket)
  else closeSocket(socket)
}

/**
 * Starts an agent's thread, and emits the warnings that the thread posts. The thread's `error` events are
 * ignored, because the caller notices the missing reply.
 */
function launch(data: AgentData): ProgramThread {
  const thread = new ProgramThread('agent-program', { workerData: data, name: `czmq ${data.agent}` })
  thread.worker.on('error', () => undefined)
  const code = data.agent === 'proxy' ? 'CZMQ_PROXY' : 'CZMQ_GOSSIP'
  onWorkerWarning(thread.worker, (text) => process.emitWarning(text, { type: 'CzmqWarning', code }))
  return thread
}

/**
 * Sends a command to an agent, waits for the reply, and returns its result.
 *
 * @throws {@link CzmqError} The agent's own error; `ETERM`; `ETIMEDOUT` if the agent does not reply; `EPIPE`
 *   if its thread has ended.
 */
export function request(control: Pointer, command: string, ...args: readonly unknown[]): unknown {
  const id = String(++lastId)
  if (!sendMultipart(control, [id, command, JSON.stringify(args)]))
    throw createSendError(lastErrno(), command)
  return unwrapReply(waitForReply(id, agentOf(control), REPLY_TIMEOUT_MS))
}

/**
 * Creates the error for a failed send. The control socket has no high-water mark, so `EAGAIN` means that the
 * agent's socket is closed.
 */
function createSendError(errno: number, command: string): CzmqError {
  return errnoName(errno) === 'EAGAIN' ? createThreadEndedError() : createAgentError(errno, command)
}

function createThreadEndedError(): CzmqError {
  return createAgentError(constants.errno.EPIPE, "the agent's thread has ended")
}

/**
 * Waits for the reply with this id, and skips late replies to earlier requests. Each poll adds at most
 * `TIME_SLICE_MS` to the time waited. Otherwise a process that was suspended during a poll would time out as
 * soon as it resumed.
 */
function waitForReply(id: string, { control, thread }: Omit<Agent, 'updates'>, milliseconds: number): Reply {
  let ended = false
  for (let waited = 0; waited < milliseconds;) {
    const [tag, text] = receiveMultipart(control) ?? []
    if (tag !== undefined && tag.toString() === id) return JSON.parse(String(text)) as Reply
    if (tag !== undefined) continue
    if (ended) throw createThreadEndedError()
    const start = monotonicTime()
    // Even if the thread has ended, check once more for its last reply
    ended = !pollForReply(control) && thread.ended
    waited += Math.min(monotonicTime() - start, TIME_SLICE_MS)
  }
  throw createAgentError(constants.errno.ETIMEDOUT, 'an agent')
}

/** Waits for one time slice; returns whether a message may have arrived. */
function pollForReply(control: Pointer): boolean {
  const count = poll([{ socket: control, fd: 0, events: POLLIN, revents: 0 }], TIME_SLICE_MS)
  if (count !== -1) return count > 0
  const errno = lastErrno()
  if (errnoName(errno) !== 'EINTR') throw createAgentError(errno, 'zmq_poll')
  return true
}

function unwrapReply(reply: Reply): unknown {
  if ('value' in reply) return reply.value
  const { errno, syscall, address } = reply.failed
  throw createAgentError(errno, syscall, address)
}

function createAgentError(errno: number, syscall: string, address?: string): CzmqError {
  const code = errnoName(errno)
  const where = address === undefined ? '' : ` '${address}'`
  return new CzmqError(code, `${code}: ${native.zmq_strerror(errno)}, ${syscall}${where}`, {
    errno,
    syscall,
    ...(address !== undefined && { address }),
  })
}

/**
 * Stops an agent and waits until its sockets are closed. At exit the wait is shorter, and after garbage
 * collection there is no wait.
 */
export function endAgent(control: Pointer, reason: 'asked' | 'collected' | 'exit'): void {
  const agent = agents.get(control)
  if (!agent) return
  const id = String(++lastId)
  try {
    if (sendMultipart(control, [id, 'end', '[]']) && reason !== 'collected')
      waitForReply(id, agent, reason === 'exit' ? EXIT_TIMEOUT_MS : REPLY_TIMEOUT_MS)
  } catch {
    // The agent has already ended with its context or its thread
  }
  close(control)
  if (agent.updates) close(agent.updates)
}
