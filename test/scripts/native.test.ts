import assert from 'node:assert/strict'
import { isAddonBuildCurrent, reportAddonProblem, tryBuildAddon } from '../../scripts/compile/native.mjs'
import { makeSandbox, type Sandbox } from './sandbox.ts'

describe('setup of the addon', () => {
  let sandbox: Sandbox
  const build = 'mkdir -p native/build/Release; echo "$npm_config_nodedir" > native/build/Release/czmq.node'

  beforeEach(() => {
    sandbox = makeSandbox({ nodeHeaders: '/node/include/node' })
    sandbox.write('native/binding.gyp', '{}')
    sandbox.write('native/addon.h', 'int x;')
    sandbox.write('native/addon.c', 'int a;')
    sandbox.write('native/io/send.c', 'int b;')
    sandbox.program('npm', `PATH=/usr/bin:/bin; ${build}`)
    for (const name of ['make', 'python3']) sandbox.program(name)
  })
  afterEach(() => sandbox.remove())

  it('compiles the addon with node-gyp-build and the installed Node headers', () => {
    sandbox.program('cc')
    assert.equal(isAddonBuildCurrent(sandbox.machine), false)
    tryBuildAddon(sandbox.machine)
    assert.deepEqual(sandbox.calls(), ['npm run --silent build:native'])
    assert.equal(sandbox.read('native/build/Release/czmq.node'), '/node\n')
    assert.equal(isAddonBuildCurrent(sandbox.machine), true)
  })

  it('recompiles when a source or header is changed or added', () => {
    sandbox.program('cc')
    for (const name of ['addon.c', 'io/send.c', 'addon.h', 'io/receive.c', 'binding.gyp']) {
      tryBuildAddon(sandbox.machine)
      assert.equal(isAddonBuildCurrent(sandbox.machine), true)
      sandbox.write(`native/${name}`, 'int y;')
      assert.equal(isAddonBuildCurrent(sandbox.machine), false, name)
    }
  })

  it('reports a missing compiler once, and continues', () => {
    tryBuildAddon(sandbox.machine)
    assert.deepEqual(sandbox.said, [
      'Without a C compiler the addon is not built; sockets use poll(2), which is somewhat slower',
    ])
    assert.equal(isAddonBuildCurrent(sandbox.machine), true)
    sandbox.program('cc')
    assert.equal(isAddonBuildCurrent(sandbox.machine), false, 'a compiler was installed since')
  })

  it('reports missing Node headers once', () => {
    sandbox.program('cc')
    sandbox.machine.nodeHeaders = null
    tryBuildAddon(sandbox.machine)
    assert.match(sandbox.said.join(), /Without Node's headers/)
    assert.equal(isAddonBuildCurrent(sandbox.machine), true)
  })

  it('repeats the reason for a missing addon until the addon is built', () => {
    tryBuildAddon(sandbox.machine)
    reportAddonProblem(sandbox.machine)
    sandbox.program('cc')
    tryBuildAddon(sandbox.machine)
    reportAddonProblem(sandbox.machine)
    assert.deepEqual(sandbox.said, [sandbox.said[0], sandbox.said[0], 'Building the addon'])
  })

  it('continues after a compile error, and retries when a source changes', () => {
    sandbox.program('cc')
    sandbox.program('npm', 'echo "send.c:1: error" >&2; exit 1')
    tryBuildAddon(sandbox.machine)
    assert.match(sandbox.said.join('\n'), /does not compile here.*\nsend\.c:1: error/)
    assert.equal(isAddonBuildCurrent(sandbox.machine), true)
    sandbox.write('native/io/send.c', 'int y;')
    assert.equal(isAddonBuildCurrent(sandbox.machine), false)
  })
})
