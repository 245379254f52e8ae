// Sends on many sockets, and exits: `sender.ts PLAN`, where PLAN is JSON. It first sends one whole message on each
// socket, and prints a line. At SIGUSR2, each socket sends up to its step, and the process exits as planned.

import { type Zsock, zframe, zsock, zstr } from '../../../src/index.ts'
import { framesOf, type Plan, type Sender, SYSTEM_BUFFER_BYTES } from './exit-plan.ts'
import { openSocket, sendFrame, sendFrames } from './sockets.ts'
import { waitUntilIdle } from './waiting.ts'

const { link, greeting, ending, senders } = JSON.parse(process.argv[2] ?? '') as Plan
const sockets = new Map(senders.map((sender) => [open(sender), sender]))
for (const [socket, sender] of sockets) greet(socket, sender)

const keepAlive = setInterval(() => {}, 60_000)
process.once('SIGUSR2', () => {
  for (const [socket, sender] of sockets) sendUpToStep(socket, sender)
  waitUntilIdle()
  if (ending === 'kill') process.kill(process.pid, 'SIGKILL')
  if (ending === 'exit') process.exit()
  if (ending === 'close') for (const socket of sockets.keys()) zsock.destroy(socket)
  clearInterval(keepAlive)
})
console.log('ready')

function open({ type, address }: Sender): Zsock {
  const socket = openSocket(type, link, 10)
  zsock.setSndbuf(socket, SYSTEM_BUFFER_BYTES)
  zsock[link.attachment === 'bind' ? 'connect' : 'bind'](socket, address)
  return socket
}

function greet(socket: Zsock, { type, envelope }: Sender): void {
  // An XPUB drops messages until it has a subscription
  if (type === 'XPUB') zstr.recv(socket)
  const frames = [...envelope, ...framesOf(greeting)]
  for (const [index, frame] of frames.entries())
    sendFrame(socket, frame, index < frames.length - 1 ? zframe.MORE : 0)
}

function sendUpToStep(socket: Zsock, { envelope, step }: Sender): void {
  sendFrames(socket, [...envelope, ...framesOf('second')], envelope.length + step.frames)
  if (step.large !== undefined) sendFrames(socket, [...envelope, ...framesOf('third', step.large)])
}
