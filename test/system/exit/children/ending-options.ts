// Ends a socket of each type, API level, linger and kind of peer. Writes libzmq's linger and mode to a file.

import { appendFileSync } from 'node:fs'
import { socketOf } from '../../../../src/handles/handle.ts'
import { C, Context, type Zctx, type Zsocket, zctx, zmq, zsock, zsocket } from '../../../../src/index.ts'
import { bindDeclared } from '../../../../src/raw/binding/bind.ts'
import { native } from '../../../../src/raw/binding/native.ts'
import { C as unchecked } from '../../../../src/raw/index.ts'
import { ENDING_MODE, LINGER_MODE } from '../../../../src/raw/io/libzmq-additions.ts'
import { readInteger, writeInteger } from '../../../../src/raw/io/socket-option-access.ts'
import type { Pointer } from '../../../../src/raw/types.ts'
import { absentPeer } from '../../../helpers/absent.ts'

interface Subject {
  readonly pointer: Pointer
  setLinger(linger: number): void
  connect(address: string): void
  disconnect(address: string): void
  close(): void
}

const TYPES = [
  ...(['PAIR', 'PUB', 'SUB', 'REQ', 'REP', 'DEALER', 'ROUTER', 'PULL', 'PUSH', 'XPUB', 'XSUB'] as const),
  ...(['STREAM', 'SERVER', 'CLIENT', 'RADIO', 'DISH', 'GATHER', 'SCATTER', 'PEER', 'CHANNEL'] as const),
]
const LINGERS = ['default', '0', '200', '6000', '-1', 'C 200', 'context 300', 'context -1']
/** From the mode -1 on. */
const MODES = [' unlimited', '', ' absent', ' new', ' any']

const [ending = '', ownAddress = '', file = ''] = process.argv.slice(2)
const PEERS = { other: absentPeer(), own: ownAddress, none: '' }
const names = new Map<Pointer, string>()
const modes = new Map<Pointer, number>()
/** Keeps the sockets from being garbage-collected. */
const subjects: Subject[] = []

/** Calls `listener` before each call of a C function. */
function observe(name: keyof typeof native, listener: (...args: never[]) => void): void {
  const real = bindDeclared(name)
  const value = (...args: never[]): unknown => {
    listener(...args)
    return real(...args)
  }
  for (const functions of [native, unchecked]) Object.defineProperty(functions, name, { value })
}

function record(socket: Pointer): void {
  const name = names.get(socket)
  if (name)
    appendFileSync(file, `${name}=${readInteger(socket, zmq.LINGER)}${MODES[(modes.get(socket) ?? 0) + 1]}\n`)
  names.delete(socket)
  modes.delete(socket)
}

function recordZsock(socket: Pointer<'zsock_t'>): void {
  record(native.zsock_resolve(socket) as Pointer)
}

function fromZsocket(socket: Zsocket): Subject {
  return {
    pointer: socketOf(socket, 'socket'),
    setLinger: (linger) => zsocket.setLinger(socket, linger),
    connect: (address) => zsocket.connect(socket, address),
    disconnect: (address) => zsocket.disconnect(socket, address),
    close: () => socket[Symbol.dispose](),
  }
}

function openClass(context: Context, type: number): Subject {
  const socket = context.socket(type as typeof zmq.PUSH)
  return {
    pointer: socketOf(socket.handle, 'socket'),
    setLinger: (linger) => Object.assign(socket, { linger }),
    connect: (address) => socket.connect(address),
    disconnect: (address) => socket.disconnect(address),
    close: () => socket.close(),
  }
}

function openZsock(type: number): Subject {
  const socket = zsock.new(type)
  return {
    pointer: socketOf(socket, 'socket'),
    setLinger: (linger) => zsock.setLinger(socket, linger),
    connect: (address) => zsock.connect(socket, address),
    disconnect: (address) => zsock.disconnect(socket, address),
    close: () => zsock.destroy(socket),
  }
}

function openWithC(context: Zctx, type: number): Subject {
  const self = context.pointer as Pointer<'zctx_t'>
  const pointer = C.zsocket_new(self, type) as Pointer
  return {
    pointer,
    setLinger: (linger) => C.zsocket_set_linger(pointer, linger),
    connect: (address) => C.zmq_connect(pointer, address),
    disconnect: (address) => C.zmq_disconnect(pointer, address),
    close: () => C.zsocket_destroy(self, pointer),
  }
}

/** Returns a function that opens a socket, by API level. The global context is shared, so it gets no linger. */
function listLevels(contextLinger: number | null): Record<string, (type: number) => Subject> {
  const classes = new Context()
  const context = zctx.new()
  const levels = {
    zsocket: (type: number) => fromZsocket(zsocket.new(context, type)),
    C: (type: number) => openWithC(context, type),
  }
  if (contextLinger !== null) {
    zctx.setLinger(context, contextLinger)
    return levels
  }
  const global = (type: number): Subject => fromZsocket(zsocket.new(zctx.global(), type))
  return { class: (type) => openClass(classes, type), zsock: openZsock, global, ...levels }
}

function run(subject: Subject, linger: string, address: string): void {
  if (linger === 'C 200') writeInteger(subject.pointer, zmq.LINGER, 200)
  else if (/^-?\d/.test(linger)) subject.setLinger(Number(linger))
  if (address) subject.connect(address)

  if (address && ending === 'disconnect') subject.disconnect(address)
  if (ending === 'disconnect' || ending === 'close') subject.close()
  else subjects.push(subject)
}

observe('zmq_setsockopt', (socket: Pointer, option: number, value: Uint8Array) => {
  if (option === LINGER_MODE || option === ENDING_MODE) modes.set(socket, Buffer.from(value).readInt8())
})
observe('zmq_close', record)
observe('zsys_close', record)
observe('zsock_destroy', ([socket]: [Pointer<'zsock_t'>]) => recordZsock(socket))
observe('zsock_disconnect', recordZsock)
observe('zmq_disconnect', record)

const ownPeer = zsock.newPull(`@${ownAddress}`)
for (const linger of LINGERS) {
  if (ending === 'failure' && (linger === '6000' || linger === '-1')) continue
  const contextLinger = linger.startsWith('context') ? Number(linger.split(' ')[1]) : null
  const peers = Object.entries(PEERS).filter(([peer]) => peer === 'other' || linger === 'default')
  for (const [level, open] of Object.entries(listLevels(contextLinger)))
    for (const [peer, address] of peers)
      for (const type of TYPES) {
        const subject = open(zmq[type])
        names.set(subject.pointer, [linger, level, peer, type].join())
        run(subject, linger, address)
      }
}

zsock.destroy(ownPeer)
if (ending.startsWith('failure')) process.exitCode = 3
