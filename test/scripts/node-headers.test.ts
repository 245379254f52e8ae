import assert from 'node:assert/strict'
import fs from 'node:fs'
import path, { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { findProgram, run, thisMachine } from '../../scripts/setup/machine.mjs'
import { setUp } from '../../scripts/setup/main.mjs'
import { type Installation, locateHeaders, nodeIncludeOptions } from '../../scripts/setup/node-headers.mjs'
import { BUILD_NEEDS, findUnmetNeeds, requireNeeds } from '../../scripts/setup/system.mjs'
import { describeWith } from '../helpers/describe-with.ts'
import { makeSandbox, type Sandbox } from './sandbox.ts'

interface Layout {
  /** Node's executable, with links resolved, as in `process.execPath`. */
  program: string
  /** The folder of node_api.h, if it is installed. */
  node?: string
  /** The folder of uv.h, if it is installed. */
  libuv?: string
  /** The option --prefix of Node's build. */
  prefix?: string
  /** The folders that a Node with a shared libuv has recorded. */
  shared?: string[]
}

/** The layout of an archive from nodejs.org that was unpacked into a folder. */
function unpackedIn(folder: string): Layout {
  return { program: `${folder}/bin/node`, node: `${folder}/include/node`, libuv: `${folder}/include/node` }
}

const HOMEBREW = {
  program: 'opt/homebrew/Cellar/node/26.7.0/bin/node',
  node: 'opt/homebrew/Cellar/node/26.7.0/include/node',
  shared: ['opt/homebrew/opt/brotli/include', 'opt/homebrew/opt/libuv/include'],
}
const FEDORA = { program: 'usr/bin/node-26', prefix: 'usr', shared: [] }
const ALPINE = { program: 'usr/bin/node', node: 'usr/include/node', prefix: 'usr', shared: [] }

const LAYOUTS: Record<string, Layout> = {
  'nvm, fnm, Volta, mise and asdf': unpackedIn('home/ada/Application Support/fnm/v26.7.0/installation'),
  'the Docker images': unpackedIn('usr/local'),
  NodeSource: unpackedIn('usr'),
  Nix: { ...unpackedIn('nix/store/a-nodejs-slim-26.7.0'), shared: [] },
  Homebrew: { ...HOMEBREW, libuv: 'opt/homebrew/opt/libuv/include' },
  'conda-forge': { ...unpackedIn('env'), libuv: 'env/include', prefix: 'build', shared: ['build/include'] },
  Fedora: { ...FEDORA, node: 'usr/include/node', libuv: 'usr/include' },
  Alpine: { ...ALPINE, libuv: 'usr/include' },
  'a package that has moved the executable': {
    ...unpackedIn('usr'),
    program: 'usr/lib/node/node',
    prefix: 'usr',
  },
}

const CC = findProgram(thisMachine(), 'cc')
const BINDING = fs.readFileSync(new URL('../../native/binding.gyp', import.meta.url), 'utf8')

describeWith('C compiler', CC !== null, "Node's headers", () => {
  let sandbox: Sandbox
  const inRoot = (name: string): string => join(sandbox.machine.root, name)

  beforeEach(() => {
    sandbox = makeSandbox({ uid: 1000 })
    delete sandbox.machine.env.CZMQ_LIBRARY
    for (const name of ['c++', 'tar', 'patch']) sandbox.program(name)
    for (const name of ['stdio.h', 'linux/types.h']) sandbox.writeSystem(`usr/include/${name}`)
    // The real compiler, without the headers of this machine
    sandbox.program('cc', `PATH='${process.env.PATH}' exec '${CC}' -nostdinc "$@"`)
  })
  afterEach(() => sandbox.remove())

  /** Creates the files of a layout, and makes its Node that of the sandbox. */
  function install({ program, node, libuv, prefix = '', shared }: Layout): Installation {
    if (node) sandbox.writeSystem(`${node}/node_api.h`, 'found node')
    if (libuv) sandbox.writeSystem(`${libuv}/uv.h`, 'found libuv')
    const config = {
      variables: { node_prefix: inRoot(prefix), node_shared_libuv: shared !== undefined },
      target_defaults: { include_dirs: shared?.map(inRoot) ?? [] },
    }
    const installation = { execPath: inRoot(program), config }
    Object.assign(sandbox.machine, locateHeaders(installation))
    return installation
  }

  function assertIncluded(options: string[]): void {
    sandbox.write('addon.c', '#include <node_api.h>\n#include <uv.h>\n')
    const { output, problem } = run(sandbox.machine, 'cc', [...options, '-E', 'addon.c'])
    assert.match(output, /found node.*found libuv/s, problem)
  }

  /** Returns the lines of the error. */
  function refusal(): string[] {
    assert.equal(setUp('start', sandbox.machine), 1)
    assert.equal(sandbox.said.length, 1, 'no step has started')
    return String(sandbox.said[0]).split('\n')
  }

  for (const [source, layout] of Object.entries(LAYOUTS))
    it(`are found in the layout of ${source}`, () => {
      install(layout)
      assert.deepEqual(findUnmetNeeds(BUILD_NEEDS, sandbox.machine), [])
      assertIncluded(nodeIncludeOptions(sandbox.machine))
    })

  for (const source of ['Homebrew', 'conda-forge'])
    it(`are found by binding.gyp in the layout of ${source}`, () => {
      const process = install(LAYOUTS[source] ?? assert.fail())
      const expression = /'include_dirs':.*?node -p "(.*?)"/s.exec(BINDING)?.[1] ?? assert.fail()
      const folder = runInNewContext(expression.replaceAll('\\', ''), { process, fs, path })
      assertIncluded([`-I${sandbox.machine.nodeHeaders}`, `-I${folder}`])
    })

  it('may lack a libuv that only the compiler finds', () => {
    install(HOMEBREW)
    sandbox.writeSystem('elsewhere/uv.h')
    sandbox.machine.env.CPATH = inRoot('elsewhere')
    assert.deepEqual(findUnmetNeeds(BUILD_NEEDS, sandbox.machine), [])
  })

  it("are requested before the build, with libuv's, if Fedora's development packages are missing", () => {
    install(FEDORA)
    sandbox.program('dnf')
    const [first, second] = refusal()
    assert.equal(first, "setup: Node's headers, libuv's headers missing. Run: sudo dnf install libuv-devel")
    assert.match(String(second), /development package of Node\.js 26, such as nodejs26-devel/)
  })

  it("are requested without libuv's if only the executable of nodejs.org was copied", () => {
    install({ program: 'usr/local/bin/node' })
    assert.match(String(refusal()[0]), /^setup: Node's headers missing\. Use a Node\.js that includes/)
  })

  it('name the package of a missing libuv before the build, which then suffices', () => {
    install(ALPINE)
    sandbox.program('apk')
    assert.equal(refusal()[0], "setup: libuv's headers missing. Run: sudo apk add libuv-dev")
    sandbox.writeSystem('usr/include/uv.h')
    assert.deepEqual(findUnmetNeeds(BUILD_NEEDS, sandbox.machine), [])
  })

  it('get a missing libuv from Homebrew', () => {
    install(HOMEBREW)
    sandbox.machine.platform = 'darwin'
    assert.match(String(refusal()[0]), /libuv's headers missing\. .*: brew install libuv$/)

    const folder = inRoot('opt/homebrew/opt/libuv/include')
    fs.mkdirSync(folder, { recursive: true })
    sandbox.program('brew', `echo found libuv > '${folder}/uv.h'`)
    requireNeeds(BUILD_NEEDS, sandbox.machine)
    assert(sandbox.calls().includes('brew install libuv'))
    assertIncluded(nodeIncludeOptions(sandbox.machine))
  })
})
