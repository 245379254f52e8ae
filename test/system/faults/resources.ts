import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Context, Dealer, Pull, Push, Router } from '../../../src/index.ts'
import { freePort } from '../../helpers/port.ts'
import { closeAll, codeOf, nextIteration, open, upTo } from '../../sockets/ends.ts'
import { type Fault, UnsupportedFault, withDeadline } from './fault.ts'
import { Peer } from './peer.ts'

/** Faults that exhaust a resource: disk space, descriptors, sockets or ports. */

/** Returns a command prefix that mounts a private 64 KiB disk for the lifetime of the command. */
function onSmallDisk(folder: string): string[] {
  const mount = ['sh', '-c', `mount -t tmpfs -o size=64k none '${folder}' && exec "$@"`, 'sh']
  const by = ['unshare', '--mount', ...(process.getuid?.() === 0 ? [] : ['--map-root-user']), ...mount]
  try {
    execFileSync('unshare', [...by.slice(1), 'true'], { stdio: 'pipe' })
  } catch {
    throw new UnsupportedFault('no file system can be mounted')
  }
  return by
}

interface DiskReport {
  codes: Record<string, string>
  lost: Record<string, string>
  again: Record<string, string>
  whole: boolean[]
  same: boolean
}

const disk: Fault = {
  name: 'the disk is full when certificates, configurations and messages are saved',
  promised:
    'ENOSPC; certificates are as they were, with nothing beside them (zconfig and zmsg write in place); then saving works again',
  run: async () => {
    const folder = mkdtempSync(join(tmpdir(), 'czmq-fault-'))
    try {
      const peer = new Peer({
        program: 'test/system/faults/children/fault-disk.ts',
        args: [folder],
        by: onSmallDisk(folder),
      })
      const { codes, lost, again, whole, same } = JSON.parse(await peer.line()) as DiskReport
      assert.equal(await peer.end(), 0)
      for (const [name, code] of Object.entries({ ...codes, ...lost })) assert.equal(code, 'ENOSPC', name)
      for (const [name, code] of Object.entries(again)) assert.equal(code, 'saved', name)
      assert.ok(same, 'the files are as they were')
      assert.deepEqual(whole, [true, true])
      return `${Object.keys(again).length} ways to save: ENOSPC, certificates unchanged; later all saved`
    } finally {
      rmSync(folder, { recursive: true })
    }
  },
}

async function ask(socket: Dealer, question: string): Promise<void> {
  await socket.send(question)
  assert.equal(String(await withDeadline(`an answer to ${question}`, socket.receive())), question)
}

const descriptors: Fault = {
  name: 'the process has no descriptors left while it binds, connects, accepts and reconnects',
  promised:
    'EMFILE, or it is tried again; who is connected is served; whoever waits is let in when there are some again',
  run: async ({ long }) => {
    let elsewhere = open(new Router())
    const address = await elsewhere.bind(`tcp://127.0.0.1:${await freePort('tcp')}`)
    const peer = new Peer({ program: 'test/system/faults/children/fault-descriptors.ts', args: [address] })
    const [, at = ''] = (await peer.line()).split(' ')
    const [known, late] = [open(new Dealer({ linger: 0 })), open(new Dealer({ linger: 0 }))]
    known.connect(at)
    await ask(known, 'before')
    await withDeadline('the hello', elsewhere.receive())
    peer.sendLine('exhaust')
    await peer.waitForLine('exhausted')
    peer.sendLine('want')
    await peer.waitForLine('wanted')
    const refused = peer.lines.filter((each) => each.endsWith(' EMFILE') && !each.startsWith('accept:error'))
    assert.deepEqual([refused.length, peer.lines.filter((each) => each.startsWith('done'))], [17, []])
    late.connect(at)
    const waiting = ask(late, 'late')
    await peer.waitForLine('accept:error EMFILE')
    elsewhere.close()
    await peer.waitForLine('disconnected')
    // The descriptor of that connection is taken as well
    peer.sendLine('exhaust')
    for (const index of upTo(long ? 2000 : 50)) await ask(known, String(index))
    elsewhere = open(new Router())
    while ((await codeOf(elsewhere.bind(address))) === 'EADDRINUSE') await nextIteration()
    peer.sendLine('say hello')
    peer.sendLine('release')
    await withDeadline('the client that waited', waiting)
    const [, hello] = await withDeadline('the hello of a server that reconnected', elsewhere.receive())
    assert.equal(String(hello), 'hello again')
    peer.sendLine('end')
    assert.equal(await lineOf(peer, 'bind tcp'), 'bind tcp://127.0.0.1:port')
    assert.equal(await peer.end(), 0)
    return 'EMFILE for 17 wishes, the connected one served, the waiting one let in, the broken connection made again'
  },
}

/** Waits for the next line with this prefix. */
async function lineOf(peer: Peer, start: string): Promise<string> {
  for (;;) {
    const line = await peer.line()
    if (line.startsWith(start)) return line
  }
}

const sockets: Fault = {
  name: 'a context has reached its limit of sockets',
  promised: 'EMFILE; the sockets that are there go on; another one can be made when one is closed',
  run: async ({ long }) => {
    const count = long ? 1023 : 20
    const context = new Context({ maxSockets: count + 1 })
    try {
      const [pull, push] = [new Pull({ context }), new Push({ context })]
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      const others = upTo(count - 2).map(() => new Push({ context }))
      let refused = 0
      for (const round of upTo(20)) {
        const made: Push[] = []
        const one = upTo(5).map(() => {
          try {
            made.push(new Push({ context }))
            return 'made'
          } catch (error) {
            return (error as { code: string }).code
          }
        })
        refused += one.filter((each) => each === 'EMFILE').length
        assert.ok(
          one.every((each) => each === 'EMFILE' || each === 'made'),
          one.join(),
        )
        assert.ok(one.includes('EMFILE'), one.join())
        await push.send(`round ${round}`)
        assert.equal(String(await withDeadline('a message', pull.receive())), `round ${round}`)
        for (const each of made) each.close()
        others.pop()?.close()
        await withDeadline(
          'room for another',
          createSocketWhenFree(context).then((each) => others.push(each)),
        )
      }
      return `${refused} times EMFILE, 20 of 20 messages, 20 times room again`
    } finally {
      context.close()
    }
  },
}

/**
 * Retries creating a socket, because a closed socket frees its slot only after libzmq's thread has destroyed
 * it.
 */
async function createSocketWhenFree(context: Context): Promise<Push> {
  for (;;) {
    try {
      return new Push({ context })
    } catch {
      await nextIteration()
    }
  }
}

const ports: Fault = {
  name: 'a port is taken by another process, which is then killed',
  promised:
    'EADDRINUSE with the address, the socket is as good as before, and takes the port once it is free',
  run: async () => {
    const peer = new Peer({ args: ['pull', `tcp://127.0.0.1:${await freePort('tcp')}`] })
    const [, address = ''] = (await peer.line()).split(' ')
    const [pull, push] = [open(new Pull()), open(new Push())]
    await assert.rejects(pull.bind(address), { code: 'EADDRINUSE', address })
    assert.throws(() => pull.bindSync(address), { code: 'EADDRINUSE', address })
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
    await push.send('elsewhere')
    assert.equal(String(await withDeadline('a message', pull.receive())), 'elsewhere')
    await peer.kill()
    await pull.bind(address)
    push.connect(address)
    for (const index of upTo(10)) await push.send(index)
    for (const _ of upTo(10)) await withDeadline('a message', pull.receive())
    return 'EADDRINUSE twice, then bound at once'
  },
}

/** Each fault closes its sockets afterwards. */
export const resourceFaults: Fault[] = [disk, descriptors, sockets, ports].map((each) => ({
  ...each,
  run: (extent) => each.run(extent).finally(closeAll),
}))
