// A sender's process exits at each step of a message. Its receiver must get all whole messages and nothing
// else, and must then hear the sender's successor.

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { type Zsock, zsock, zstr } from '../../../src/index.ts'
import { runChild } from '../../helpers/child.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { itOnLinux } from '../../helpers/linux.ts'
import { describePatched } from '../../helpers/patched.ts'
import { until } from '../../helpers/until.ts'
import { ENDINGS, framesOf, type Plan, type Sender, STEPS, SYSTEM_BUFFER_BYTES } from './exit-plan.ts'
import { isWholeScope, type Link, nameLink, reserveAddresses, WIRE_LINKS } from './links.ts'
import type { TypeName } from './roles.ts'
import { isReadable, openSocket, sendFrame, subscribe } from './sockets.ts'

interface Receiver {
  socket: Zsock
  type: TypeName
  sender: Sender
  /** The names of the messages so far. */
  inbox: string[]
}

/** The types of a sender and its receiver. */
const PAIRS: [TypeName, TypeName][] = [
  ['PUSH', 'PULL'],
  ['DEALER', 'DEALER'],
  ['DEALER', 'ROUTER'],
  ['DEALER', 'REP'],
  ['PAIR', 'PAIR'],
  ['XPUB', 'SUB'],
  ['XPUB', 'XSUB'],
]
const LINKS = WIRE_LINKS.filter((link) => isWholeScope || nameLink(link) === 'tcp-connect-heartbeats')

describePatched('a sender that exits at each step of a message', () => {
  const folder = freshFolder()
  let receivers: Receiver[] = []
  afterEach(() => {
    for (const { socket } of receivers) zsock.destroy(socket)
  })

  for (const link of LINKS) {
    for (const ending of ENDINGS) {
      itOnLinux(`leaves only whole messages: ${ending}, ${nameLink(link)}`, async () => {
        receivers = await openReceivers(link, folder())
        const plan = { link, ending, greeting: 'first', senders: receivers.map(({ sender }) => sender) }
        await runSenders(plan, () => receivers.every(({ socket }) => isReadable(socket)))

        const senders = plan.senders.map((sender) => ({ ...sender, step: { frames: 0 } }))
        const hasReceivedAll = ({ inbox, sender }: Receiver) =>
          expectedFrom(sender).every((name) => inbox.includes(name))
        await runSenders({ ...plan, greeting: 'successor', senders }, () => {
          receivers.forEach(receiveAll)
          return receivers.every(hasReceivedAll)
        })
        for (const receiver of receivers) {
          receiveAll(receiver)
          assert.deepEqual(
            receiver.inbox.toSorted(),
            expectedFrom(receiver.sender),
            describeReceiver(receiver),
          )
        }
      })
    }
  }
})

async function openReceivers(link: Link, folder: string): Promise<Receiver[]> {
  const addresses = await reserveAddresses(link.transport, PAIRS.length * STEPS.length, folder)
  return PAIRS.flatMap(([senderType, type]) =>
    STEPS.map((step) => {
      const sender = {
        type: senderType,
        envelope: type === 'REP' ? [''] : [],
        address: addresses.pop() ?? '',
        step,
      }
      const socket = openSocket(type, link, 1)
      zsock.setRcvbuf(socket, SYSTEM_BUFFER_BYTES)
      if (link.attachment === 'immediate') zsock.setImmediate(socket, 1)
      subscribe(socket, type)
      zsock[link.attachment === 'bind' ? 'bind' : 'connect'](socket, sender.address)
      return { socket, type, sender, inbox: [] }
    }),
  )
}

/** Runs a sender's process, and lets it take its last steps once `isDue` is true. */
async function runSenders(plan: Plan, isDue: () => boolean): Promise<void> {
  let child: ChildProcess | undefined
  let isReady = false
  const outcome = runChild('test/native/between-frames/sender.ts', {
    args: [JSON.stringify(plan)],
    onStart: (started) => (child = started),
    onOutput: () => (isReady = true),
  })
  try {
    await until(() => (isDue() && isReady) || child?.exitCode !== null, {
      description: `the message '${plan.greeting}'`,
    })
  } finally {
    child?.kill('SIGUSR2')
  }
  const { code, signal, stderr } = await outcome
  assert.deepEqual([stderr, signal ?? code], ['', plan.ending === 'kill' ? 'SIGKILL' : 0])
}

function expectedFrom({ step }: Sender): string[] {
  return ['first', ...(step.frames === 3 ? ['second'] : []), 'successor']
}

/** Receives only if the socket polls as readable, so a message that polling misses stays missing. */
function receiveAll(receiver: Receiver): void {
  const { socket, type, inbox } = receiver
  while (isReadable(socket)) {
    const frames = [zstr.recvNowait(socket)]
    while (zsock.rcvmore(socket)) frames.push(zstr.recvNowait(socket))
    if (type === 'ROUTER') frames.shift()
    const name = frames[0]?.split('-')[1] ?? ''
    assert.deepEqual(
      frames.map((frame) => frame?.slice(0, 40)),
      framesOf(name),
      describeReceiver(receiver),
    )
    inbox.push(name)
    if (type === 'REP') sendFrame(socket, 'reply')
  }
}

function describeReceiver({ type, sender, inbox }: Receiver): string {
  return JSON.stringify({ type, step: sender.step, inbox })
}
