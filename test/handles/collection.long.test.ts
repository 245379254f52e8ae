import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { liveHandles } from '../../src/handles/handle.ts'
import {
  Authenticator,
  Certificate,
  Context,
  curveServer,
  Gossip,
  Pull,
  Push,
  zgossip,
  zpoller,
  zstr,
} from '../../src/index.ts'
import { addon } from '../../src/raw/library/addon.ts'
import { runCode } from '../helpers/child.ts'
import { collectRepeatedly, collectUntil } from '../helpers/gc.ts'
import { describeIf } from '../helpers/skip.ts'
import { describeNetwork, useNetwork } from '../zbeacon/network.ts'

async function print(code: string): Promise<string> {
  const { code: status, stdout, stderr } = await runCode(code)
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' })
  return stdout
}

describe('a socket of which the program keeps only the handle', () => {
  const preparations: Record<string, (socket: Pull) => unknown> = {
    plain: () => undefined,
    'with events': (socket) => socket.events,
    'with an authenticator': ({ context }) => new Authenticator({ context }),
  }

  /** Uses a handle after its socket was garbage-collected, and then drops it. */
  async function useHandle(prepare: (socket: Pull) => unknown): Promise<void> {
    const { handle, address, reference } = await bindPull(prepare)
    using poller = zpoller.new(handle)
    await collectUntil(() => reference.deref() === undefined)
    await collectRepeatedly(3)

    using push = new Push()
    push.connect(address)
    await push.send('order')
    assert.equal(zpoller.wait(poller, 60_000), handle)
    assert.equal(zstr.recv(handle), 'order')

    using again = Pull.from(handle)
    await push.send('another')
    assert.equal(String(await again.receive()), 'another')
  }

  async function bindPull(prepare: (socket: Pull) => unknown) {
    const socket = new Pull({ context: new Context() })
    prepare(socket)
    const address = await socket.bind('tcp://127.0.0.1:*')
    return { handle: socket.handle, address, reference: watch(socket) }
  }

  /** Unlike a `WeakRef`, it does not keep the object when it is read. */
  function watch(object: object): { deref: () => true | undefined; registry: unknown } {
    let isAlive: true | undefined = true
    const registry = new FinalizationRegistry(() => {
      isAlive = undefined
    })
    registry.register(object, null)
    return { deref: () => isAlive, registry }
  }

  for (const [name, prepare] of Object.entries(preparations)) {
    it(`stays open until the handle is dropped, too: ${name}`, async () => {
      const before = liveHandles()
      await useHandle(prepare)
      await collectUntil(() => liveHandles() === before)
    })
  }

  it('is still garbage-collected after curveServer', async () => {
    const before = liveHandles()
    const drop = (): void => {
      const { handle } = new Pull({ context: new Context() })
      curveServer(handle, { certificate: Certificate.generate(), allow: '*' })
    }
    drop()
    await collectUntil(() => liveHandles() === before)
  })
})

describe('a zgossip that no code refers to', () => {
  const steps = {
    connect: (node: zgossip.Zgossip) => zgossip.connect(node, 'inproc://late-hub'),
    publish: (node: zgossip.Zgossip) => zgossip.publish(node, 'service', 'here'),
  }
  const start = (...names: (keyof typeof steps)[]): WeakRef<zgossip.Zgossip> => {
    const node = zgossip.new()
    for (const name of names) steps[name](node)
    return new WeakRef(node)
  }

  for (const order of [
    ['connect', 'publish'],
    ['publish', 'connect'],
  ] as const) {
    it(`gives its key to a later hub after ${order.join(' and ')}`, async () => {
      const reference = start(...order)
      await collectRepeatedly(4)
      using _node = reference.deref() ?? assert.fail('the node was garbage-collected')
      using hub = new Gossip()
      await hub.bind('inproc://late-hub')
      assert.deepEqual({ ...(await hub.receive()) }, { key: 'service', value: 'here' })
    })
  }

  it('is garbage-collected if it has only connected, or only published', async () => {
    start('connect', 'connect')
    start('publish', 'publish')
    await setImmediate()
    await collectUntil(() => liveHandles('zgossip') === 0)
  })
})

/** Drops objects between minor collections, and returns how many of their handles are left. */
async function countSurvivors(statements: string): Promise<number> {
  const program = `import * as czmq from '$src/index.ts'
    import { collectYoungGarbage } from '$test/helpers/gc.ts'
    import { setTimeout } from 'node:timers/promises'
    const { zbeacon, zconfig, zloop, zsocket } = czmq
    function drop() { ${statements} }
    for (let count = 0; count < 20; count++) {
      drop()
      await setTimeout(1)
      collectYoungGarbage()
      await setTimeout(1)
    }
    console.log(Math.max(0, ...Object.values(czmq.diagnostics().live)))`
  return Number(await print(program))
}

describe('a minor garbage collection', () => {
  const cases = {
    'a Context': 'new czmq.Context().handle',
    'a zloop with a timer': 'zloop.timer(zloop.new(), 1, 1, () => 0)',
    'a zconfig with a borrowed item': "zconfig.child(zconfig.strLoad('a = 1'))",
  }
  for (const [name, statements] of Object.entries(cases)) {
    it(`frees ${name}`, async () => {
      const survivors = await countSurvivors(statements)
      assert.ok(survivors < 10, `${survivors} of 20 are left`)
    })
  }

  describeNetwork('in a network', () => {
    useNetwork()

    it('frees a zbeacon whose socket was used', async () => {
      const survivors = await countSurvivors('zsocket.setRcvtimeo(zbeacon.socket(zbeacon.new(9999)), 1)')
      assert.ok(survivors < 10, `${survivors} of 20 are left`)
    })

    it('is not needed to learn that zbeacon.new has run out of sockets', async () => {
      const program = `import { zbeacon, zsys } from '$src/index.ts'
        zsys.setMaxSockets(7)
        const beacons = []
        try { for (;;) beacons.push(zbeacon.new(9999)) } catch (error) { console.log(error.code) }`
      assert.equal(await print(program), 'EMFILE\n')
    })
  })
})

describeIf('the addon', addon() !== null)('contexts that a program drops', () => {
  it('are garbage-collected before they pile up', async () => {
    const program = `import { Context, diagnostics, Push } from '$src/index.ts'
      import { setImmediate } from 'node:timers/promises'
      let most = 0
      for (let count = 0; count < 600; count++) {
        new Push({ context: new Context() }).close()
        await setImmediate()
        most = Math.max(most, diagnostics().live.zctx ?? 0)
      }
      console.log(most)`
    const most = Number(await print(program))
    assert.ok(most < 300, `${most} contexts existed at once`)
  })
})

describe('a worker that exits', () => {
  it('destroys the objects that hold only memory', async () => {
    const worker = `import { zcert, zcertstore, zchunk, zconfig } from '$src/index.ts'
      import { addExitHook } from '$src/handles/exit-hook.ts'
      import { writeSync } from 'node:fs'
      // Hooks run in reverse order, so this one is last
      addExitHook({ end: () => writeSync(1, handles.map((each) => each.destroyed).join()) })
      const handles = [zchunk.new(100), zcert.new(), zconfig.strLoad('a = 1'), zcertstore.new(null)]`
    const program = `import { Worker } from 'node:worker_threads'
      new Worker(new URL('data:text/javascript,' + encodeURIComponent(${JSON.stringify(worker)})))`
    assert.equal(await print(program), 'true,true,true,true')
  })
})
