import assert from 'node:assert/strict'
import { isNativeSettled, settleNative } from '../../scripts/compile/native.mjs'
import { makeSandbox, type Sandbox } from './sandbox.ts'

describe('setup of the addon', () => {
  let sandbox: Sandbox
  const compiler = 'while [ "$1" != -o ]; do shift; done; to=$2; shift 2; /bin/cat "$@" > "$to"'

  beforeEach(() => {
    sandbox = makeSandbox({ nodeHeaders: '/headers' })
    sandbox.write('native/addon.h', 'int x;')
    sandbox.write('native/addon.c', 'int a;')
    sandbox.write('native/io/send.c', 'int b;')
  })
  afterEach(() => sandbox.remove())

  it('compiles it where there are a compiler and headers', () => {
    sandbox.program('cc', compiler)
    assert.equal(isNativeSettled(sandbox.machine), false)
    settleNative(sandbox.machine)
    assert.equal(sandbox.read('build/Release/czmq.node'), 'int a;int b;')
    assert.match(sandbox.calls()[0] ?? '', /^cc .*-I\/headers .*native\/addon\.c native\/send\.c$/)
    assert.equal(isNativeSettled(sandbox.machine), true)
  })

  it('compiles it again when any of its sources or headers changes, and when there is a new one', () => {
    sandbox.program('cc', compiler)
    for (const name of ['addon.c', 'send.c', 'addon.h', 'receive.c']) {
      settleNative(sandbox.machine)
      assert.equal(isNativeSettled(sandbox.machine), true)
      sandbox.write(`native/${name}`, 'int y;')
      assert.equal(isNativeSettled(sandbox.machine), false, name)
    }
  })

  it('says once that there is no compiler, and goes on', () => {
    settleNative(sandbox.machine)
    assert.deepEqual(sandbox.said, [
      'Without a C compiler the addon is not built; sockets use poll(2), which is somewhat slower',
    ])
    assert.equal(isNativeSettled(sandbox.machine), true)
    sandbox.program('cc', compiler)
    assert.equal(isNativeSettled(sandbox.machine), false, 'a compiler was installed since')
  })

  it("says once that Node's headers are missing", () => {
    sandbox.program('cc', compiler)
    sandbox.machine.nodeHeaders = null
    settleNative(sandbox.machine)
    assert.match(sandbox.said.join(), /Without Node's headers/)
    assert.equal(isNativeSettled(sandbox.machine), true)
  })

  it('goes on when it does not compile, and tries again when it has changed', () => {
    sandbox.program('cc', 'echo "send.c:1: error" >&2; exit 1')
    settleNative(sandbox.machine)
    assert.match(sandbox.said.join('\n'), /does not compile here.*\nsend\.c:1: error/)
    assert.equal(isNativeSettled(sandbox.machine), true)
    sandbox.write('native/io/send.c', 'int y;')
    assert.equal(isNativeSettled(sandbox.machine), false)
  })
})
