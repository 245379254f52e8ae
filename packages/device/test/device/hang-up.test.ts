import { equal, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { guardDevice, hangUp } from '../../src/device/guard.ts'
import { device, type Target } from '../../src/index.ts'
import { startBox } from '../bed/box.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'

/** Hangs up as soon as the transport starts to open, as an agent may when its lease has expired. */
async function interruptConnecting(target: Target, command: string): Promise<string> {
  const host = device(target)
  guardDevice(host, () => queueMicrotask(() => void hangUp(host)))
  await rejects(host(command), { name: 'Cancelled', delivered: false })
  guardDevice(host, () => {})
  try {
    return await host(command)
  } finally {
    await host.close()
  }
}

describe('hanging up while telnet connects', () => {
  it('fails the pending command, and the next command reconnects', async () => {
    const box = await startBox({ prompt: 'r1> ', commands: { name: (talk) => talk.say('r1\r\n') } })
    try {
      equal(await interruptConnecting(`telnet://127.0.0.1:${box.port}`, 'name'), 'r1')
    } finally {
      await box.stop()
    }
  })
})

describe('hanging up while a transcript is read', () => {
  it('fails the command with Cancelled', async () => {
    const host = device(`replay://${join(import.meta.dirname, '../transcripts/junos.txt')}`)
    guardDevice(host, () => queueMicrotask(() => void hangUp(host)))
    await rejects(host.open(), { name: 'Cancelled', delivered: false })
  })
})

describeWith('sshd', HAS_SSHD, 'hanging up while ssh connects', () => {
  for (const transport of ['openssh', 'ssh2'] as const)
    it(`fails the pending command, and the next command reconnects (${transport})`, async () => {
      const server = await startSshd()
      try {
        equal(await interruptConnecting({ ...server.place, transport }, 'echo a'), 'a')
      } finally {
        await server.stop()
      }
    })
})
