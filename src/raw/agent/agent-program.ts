// The entry point of an agent, which is a worker thread that runs a proxy or a gossip node.
// raw/threads/agents.ts starts the thread and sends it commands.

import { workerData } from 'node:worker_threads'
import { errnoName } from '../../common/errors.ts'
import { closeAtThreadEnd } from '../closing/thread-end.ts'
import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { TIME_SLICE_MS } from '../io/interruptible.ts'
import { poll } from '../io/poll.ts'
import { lastErrno } from '../library/errno.ts'
import {
  type AgentData,
  AgentFailure,
  type Reply,
  receiveMultipart,
  sendMultipart,
} from '../threads/agent-link.ts'
import { postWarning } from '../threads/worker-warnings.ts'
import type { Pointer } from '../types.ts'
import { bindEarly } from './early-binding.ts'
import type { Engine } from './engine.ts'
import { GossipEngine } from './gossip-engine.ts'
import { ProxyEngine } from './proxy-engine.ts'

const data = workerData as AgentData
const context = C.zctx_shadow_zmq_ctx(data.context as Pointer)
const control = connectPair(data.control)
const engine: Engine =
  data.agent === 'proxy'
    ? new ProxyEngine(context, postWarning)
    : new GossipEngine(context, connectPair(data.updates), postWarning)

bindEarly(context, data.control, postWarning)
poll([{ socket: control, fd: 0, events: zmq.POLLIN, revents: 0 }], 0)
sendMultipart(control, ['0', JSON.stringify({ value: null })])
serve()
C.zctx_destroy([context])

function connectPair(endpoint: string): Pointer {
  const socket = C.zsocket_new(context, zmq.PAIR)
  closeAtThreadEnd(socket)
  for (const option of [zmq.SNDHWM, zmq.RCVHWM]) C.zmq_setsockopt(socket, option, new Uint8Array(4), 4)
  C.zmq_connect(socket, endpoint)
  return socket
}

/** Serves until the command `end` arrives or the context is terminated. */
function serve(): void {
  for (;;) {
    const message = receiveMultipart(control)
    if (message !== null) {
      if (!handleCommand(message.map(String))) return
    } else if (!engine.work() && !waitForWork()) return
  }
}

/** Runs a command and sends the reply. Returns false after `end`. */
function handleCommand([id = '', command = '', args = '[]']: string[]): boolean {
  if (command === 'end') {
    const reply = JSON.stringify({ value: null })
    engine.command('end', [])
    sendMultipart(control, [id, reply])
    return false
  }
  sendMultipart(control, [id, JSON.stringify(runCommand(command, args))])
  return true
}

function runCommand(command: string, args: string): Reply {
  try {
    return { value: engine.command(command, JSON.parse(args) as unknown[]) ?? null }
  } catch (error) {
    const { errno, syscall, address } =
      error instanceof AgentFailure ? error : new AgentFailure(0, String(error))
    return { failed: { errno, syscall, ...(address !== undefined && { address }) } }
  }
}

/**
 * Waits for work, for at most `TIME_SLICE_MS`. The wait is short because a worker cannot be terminated during
 * a C call. Returns false if the context was terminated.
 */
function waitForWork(): boolean {
  const { items, timeout } = engine.pollRequest()
  const own = { socket: control, fd: 0, events: zmq.POLLIN, revents: 0 }
  if (poll([own, ...items], Math.min(timeout, TIME_SLICE_MS)) !== -1) return true
  return errnoName(lastErrno()) === 'EINTR'
}
