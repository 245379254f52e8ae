import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { checkLayers } from '../../scripts/layers/main.ts'
import { temporaryFolder } from '../helpers/folder.ts'

/** A tree in which every import is allowed. */
const VALID_TREE: Record<string, string> = {
  'src/raw/types.ts': 'export type Pointer = bigint',
  'src/raw/generated/index.ts': "import { a } from './zsock.ts'\nexport const all = [a]",
  'src/raw/generated/zsock.ts': "import type { Pointer } from '../types.ts'\nexport const a: Pointer = 1n",
  'src/common/text.ts': "import './lines.ts'",
  'src/common/lines.ts': 'export {}',
  'src/common/errors.ts': "import os from 'node:os'\nimport './text.ts'\nexport const name = os.EOL",
  'src/raw/index.ts':
    "import koffi from 'koffi'\nimport '../common/errors.ts'\nimport './generated/index.ts'\nexport { koffi }",
  'src/handles/handle.ts': "import '../common/errors.ts'\nimport './exit-hook.ts'\nimport '../raw/index.ts'",
  'src/handles/exit-hook.ts': "import '../common/errors.ts'\nimport '../common/arguments.ts'",
  'src/common/arguments.ts': "import '../../packages/shared/src/encoding.ts'",
  'src/zctx/index.ts': "import '../handles/handle.ts'\nimport '../raw/index.ts'\nimport './new.ts'",
  'src/zctx/new.ts': 'export {}',
  'src/zsocket/index.ts': "import '../zctx/index.ts'",
  'src/event-loop/index.ts': "import '../raw/index.ts'",
  'src/sockets/push.ts': "import '../event-loop/index.ts'\nimport '../zsocket/index.ts'",
  'src/index.ts': "export * as zctx from './zctx/index.ts'\nexport { Push } from './sockets/push.ts'",
  'src/cli/main.ts':
    "import 'commander'\nimport '../index.ts'\nimport '../common/text.ts'\nimport './lines.ts'",
  'src/cli/lines.ts': 'export {}',
  'packages/remote/src/index.ts': "import 'czmq'\nimport 'czmq/direct'\nimport './service.ts'",
  'packages/remote/src/service.ts': "import '../../shared/src/encoding.ts'",
  'packages/shared/src/encoding.ts': "import 'node:util'",
  'packages/engine/src/index.ts': "import './engines/engine.ts'\nimport './message/frames.ts'",
  'packages/engine/src/jetstream.ts': "import './jetstream/queue.ts'",
  'packages/engine/src/jetstream/queue.ts': "import '@czmq/remote'\nimport '../tasks/source.ts'",
  'packages/engine/src/cli/main.ts': "import '../engines/engine.ts'",
  'packages/engine/src/engines/engine.ts': "import './each.ts'\nimport '../message/frames.ts'",
  'packages/engine/src/engines/each.ts': 'export {}',
  'packages/engine/src/tasks/source.ts': 'export {}',
  'packages/engine/src/message/frames.ts': 'export {}',
  'packages/engine/test/message/frames.test.ts': "import '../../src/message/frames.ts'",
  'examples/pipeline/main.ts': "import 'czmq'\nimport 'node:fs'\nimport '../table.ts'",
  'examples/table.ts': 'export default 1',
  'benchmark/main.ts': "import 'czmq'\nimport 'zeromq'",
  'test/zctx.test.ts': "import '../src/zctx/index.ts'",
  'ARCHITECTURE.md': [
    ...['# Edges', '```edges', '# a comment', 'zsocket -> zctx', '```', 'zsocket -> nothing here'],
    ...[
      '```layers src',
      'cli/',
      'index.ts',
      'sockets/',
      'z*/ event-loop/',
      'handles/',
      'raw/',
      'common/',
      '```',
    ],
    ...['```layers packages/remote/src', 'index.ts', 'service.ts', '```'],
    ...['```layers src/raw', 'index.ts', 'library/ generated/', 'types.ts', '```'],
    ...['```layers packages/engine/src', 'jetstream.ts index.ts', 'cli/ jetstream/', 'engines/  # the tasks'],
    ...['tasks/', 'message/', '```', ''],
  ].join('\n'),
}

describe('layer check', () => {
  let root: string

  beforeEach(() => {
    root = temporaryFolder()
  })

  /** Returns the violations after adding these files to the valid tree. */
  function check(files: Record<string, string>): string[] {
    for (const [path, text] of Object.entries({ ...VALID_TREE, ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), text)
    }
    return checkLayers(root).map(({ file, line, message }) => `${file}:${line}: ${message}`)
  }

  it('passes if every import points to a lower layer', () => {
    assert.deepEqual(check({}), [])
  })

  it('passes for an empty folder', () => {
    assert.deepEqual(checkLayers(root), [])
  })

  const violations: [title: string, path: string, text: string, expected: string][] = [
    [
      'raw importing a namespace',
      'src/raw/library/loader.ts',
      "\nimport '../../zctx/index.ts'",
      'src/raw/library/loader.ts:2: raw imports src/zctx/index.ts: upwards, to zctx',
    ],
    [
      'raw importing handles',
      'src/raw/library/loader.ts',
      "import '../../handles/handle.ts'",
      'src/raw/library/loader.ts:1: raw imports src/handles/handle.ts: upwards, to handles',
    ],
    [
      'a folder of raw importing a higher layer',
      'src/raw/library/loader.ts',
      "import '../index.ts'",
      'src/raw/library/loader.ts:1: library imports src/raw/index.ts: upwards, to index',
    ],
    [
      'a file in raw that belongs to no layer',
      'src/raw/loose.ts',
      '',
      'src/raw/loose.ts:1: belongs to no layer',
    ],
    [
      'errors importing raw',
      'src/common/errors.ts',
      "import '../raw/index.ts'",
      'src/common/errors.ts:1: common imports src/raw/index.ts: upwards, to raw',
    ],
    [
      'a namespace importing the sockets',
      'src/zctx/new.ts',
      "import '../sockets/push.ts'",
      'src/zctx/new.ts:1: zctx imports src/sockets/push.ts: upwards, to sockets',
    ],
    [
      'a socket importing the index',
      'src/sockets/pull.ts',
      "import '../index.ts'",
      'src/sockets/pull.ts:1: sockets imports src/index.ts: upwards, to index',
    ],
    [
      'the command importing a namespace',
      'src/cli/main.ts',
      "import '../zctx/index.ts'",
      'src/cli/main.ts:1: cli imports src/zctx/index.ts; outside its folder it may use only src/index and src/common',
    ],
    [
      'the index importing the command',
      'src/index.ts',
      "import './cli/lines.ts'",
      'src/index.ts:1: index imports src/cli/lines.ts: upwards, to cli',
    ],
    [
      'siblings without an edge',
      'src/zctx/new.ts',
      "import '../zsocket/index.ts'",
      'src/zctx/new.ts:1: zctx imports src/zsocket/index.ts: ARCHITECTURE.md names no edge "zctx -> zsocket"',
    ],
    [
      'a type of a sibling',
      'src/zctx/new.ts',
      "export type A =\n  import('../zsocket/index.ts').B",
      'src/zctx/new.ts:2: zctx imports src/zsocket/index.ts: ARCHITECTURE.md names no edge "zctx -> zsocket"',
    ],
    [
      'a re-export of a sibling',
      'src/zctx/new.ts',
      "export { b } from '../zsocket/index.ts'",
      'src/zctx/new.ts:1: zctx imports src/zsocket/index.ts: ARCHITECTURE.md names no edge "zctx -> zsocket"',
    ],
    [
      'an import at run time',
      'src/zctx/new.ts',
      "await import('../sockets/push.ts')",
      'src/zctx/new.ts:1: zctx imports src/sockets/push.ts: upwards, to sockets',
    ],
    [
      'require',
      'src/zctx/new.ts',
      "require('../sockets/push.ts')",
      'src/zctx/new.ts:1: zctx imports src/sockets/push.ts: upwards, to sockets',
    ],
    [
      'generated code importing raw',
      'src/raw/generated/zmsg.ts',
      "import '../index.ts'",
      'src/raw/generated/zmsg.ts:1: generated code imports src/raw/index.ts; it may import only ../types',
    ],
    [
      'generated code importing a package',
      'src/raw/generated/zmsg.ts',
      "import 'node:fs'",
      'src/raw/generated/zmsg.ts:1: generated code imports node:fs; it may import only ../types',
    ],
    [
      'src importing itself by name',
      'src/zctx/new.ts',
      "import 'czmq'",
      'src/zctx/new.ts:1: src imports czmq, which is itself',
    ],
    [
      'src importing a test',
      'src/zctx/new.ts',
      "import '../../test/helpers.ts'",
      'src/zctx/new.ts:1: zctx imports test/helpers.ts, which has no place in src',
    ],
    [
      'a file directly in src that belongs to no layer',
      'src/kinds.ts',
      'export {}',
      'src/kinds.ts:1: belongs to no layer',
    ],
    [
      'a package reaching into src',
      'packages/remote/src/service.ts',
      "import '../../../src/index.ts'",
      'packages/remote/src/service.ts:1: packages/remote imports src/index.ts; outside its folder it may use only the public name czmq',
    ],
    [
      'a package reaching into another',
      'packages/engine/index.ts',
      "import '../remote/src/index.ts'",
      'packages/engine/index.ts:1: packages/engine imports packages/remote/src/index.ts; outside its folder it may use only the public name czmq',
    ],
    [
      'a folder of a package importing one above it',
      'packages/engine/src/message/frames.ts',
      "import '../engines/engine.ts'",
      'packages/engine/src/message/frames.ts:1: message imports packages/engine/src/engines/engine.ts: upwards, to engines',
    ],
    [
      'a folder of a package importing its index',
      'packages/engine/src/cli/main.ts',
      "import '../index.ts'",
      'packages/engine/src/cli/main.ts:1: cli imports packages/engine/src/index.ts: upwards, to index',
    ],
    [
      'a folder of a package importing one that belongs to no layer',
      'packages/engine/src/cli/main.ts',
      "import '../other/lines.ts'",
      'packages/engine/src/cli/main.ts:1: cli imports packages/engine/src/other/lines.ts, which has no place in packages/engine/src',
    ],
    [
      'a folder of a package importing a test',
      'packages/engine/src/cli/main.ts',
      "import '../../test/lines.ts'",
      'packages/engine/src/cli/main.ts:1: cli imports packages/engine/test/lines.ts, which has no place in packages/engine/src',
    ],
    [
      'a folder of a package importing one beside it',
      'packages/engine/src/cli/main.ts',
      "import '../jetstream/queue.ts'",
      'packages/engine/src/cli/main.ts:1: cli imports packages/engine/src/jetstream/queue.ts: ARCHITECTURE.md names no edge "cli -> jetstream"',
    ],
    [
      'a file of a package that belongs to no layer',
      'packages/engine/src/loose.ts',
      'export {}',
      'packages/engine/src/loose.ts:1: belongs to no layer',
    ],
    [
      'files of a package that import each other',
      'packages/engine/src/engines/each.ts',
      "import { Engine } from './engine.ts'",
      'packages/engine/src/engines/engine.ts:1: imports itself by way of packages/engine/src/engines/each.ts',
    ],
    [
      'a package importing a part of czmq',
      'packages/remote/src/service.ts',
      "import 'czmq/dist/raw/index.js'",
      'packages/remote/src/service.ts:1: imports czmq/dist/raw/index.js; only the public name czmq may be used',
    ],
    [
      'shared code importing a package',
      'packages/shared/src/lines.ts',
      "import 'czmq'",
      "packages/shared/src/lines.ts:1: shared code imports czmq; it may import only Node's modules",
    ],
    [
      'shared code importing a file of czmq',
      'packages/shared/src/lines.ts',
      "import '../../../src/common/errors.ts'",
      'packages/shared/src/lines.ts:1: packages/shared imports src/common/errors.ts; outside its folder it may use only the public name czmq',
    ],
    [
      'an example importing shared code',
      'examples/pipeline/main.ts',
      "import '../../packages/shared/src/encoding.ts'",
      'examples/pipeline/main.ts:1: examples imports packages/shared/src/encoding.ts; outside its folder it may use only the public name czmq',
    ],
    [
      'an example reaching into dist',
      'examples/pipeline/main.ts',
      "import '../../dist/index.js'",
      'examples/pipeline/main.ts:1: examples imports dist/index.js; outside its folder it may use only the public name czmq',
    ],
    [
      'an example importing another package',
      'examples/pipeline/main.ts',
      "import 'zeromq'",
      'examples/pipeline/main.ts:1: an example imports zeromq; it may import only czmq',
    ],
    [
      'a benchmark reaching into src',
      'benchmark/main.ts',
      "import '../src/raw/index.ts'",
      'benchmark/main.ts:1: benchmark imports src/raw/index.ts; outside its folder it may use only the public name czmq',
    ],
    [
      'the native word in a comment',
      'src/zctx/new.ts',
      '// Koffi',
      'src/zctx/new.ts:1: koffi outside src/raw',
    ],
    [
      'export default',
      'src/zctx/new.ts',
      '\nexport default function a() {}',
      'src/zctx/new.ts:2: default export',
    ],
    [
      'export default of an expression',
      'src/zctx/new.ts',
      'export default 1',
      'src/zctx/new.ts:1: default export',
    ],
    [
      'a name exported as default',
      'src/zctx/new.ts',
      'const a = 1\nexport { a as default }',
      'src/zctx/new.ts:2: default export',
    ],
    [
      'export *',
      'src/zctx/index.ts',
      "export * from './new.ts'",
      'src/zctx/index.ts:1: export * instead of a list',
    ],
    [
      'a package without a block',
      'packages/new/src/index.ts',
      'export {}',
      'ARCHITECTURE.md:1: has no block "layers packages/new/src"',
    ],
    [
      'a circle that a type closes',
      'src/zctx/new.ts',
      "import type { Zctx } from './index.ts'",
      'src/zctx/index.ts:1: imports itself by way of src/zctx/new.ts',
    ],
    [
      'an edge that cannot be read',
      'ARCHITECTURE.md',
      ['```edges\nzsocket -> zctx\nzsocket, zctx\n```', VALID_TREE['ARCHITECTURE.md']].join('\n'),
      'ARCHITECTURE.md:3: not of the form "a -> b": zsocket, zctx',
    ],
  ]

  for (const [title, path, text, expected] of violations) {
    it(`reports ${title}`, () => assert.deepEqual(check({ [path]: text }), [expected]))
  }

  it('reports every block as missing if there is no ARCHITECTURE.md', () => {
    check({})
    rmSync(join(root, 'ARCHITECTURE.md'))
    assert.deepEqual(
      checkLayers(root).map(({ message }) => message),
      ['packages/engine/src', 'packages/remote/src', 'src'].map((each) => `has no block "layers ${each}"`),
    )
  })

  it('reports circular imports of types or values, even through a subfolder', () => {
    const checkPart = (text: string) =>
      check({ 'src/sockets/push.ts': "import './push/part.ts'", 'src/sockets/push/part.ts': text })
    const circle = ['src/sockets/push.ts:1: imports itself by way of src/sockets/push/part.ts']
    assert.deepEqual(checkPart("import type { Push } from '../push.ts'"), circle)
    assert.deepEqual(checkPart("import { Push } from '../push.ts'"), circle)
  })

  it('reports circular imports in scripts', () => {
    const files = { 'scripts/a.ts': "import './b/b.mjs'", 'scripts/b/b.mjs': "import '../a.ts'" }
    assert.deepEqual(check(files), ['scripts/a.ts:1: imports itself by way of scripts/b/b.mjs'])
  })

  it('reports C files that use each other, by a function or a variable, but not by a comment or a string', () => {
    const checkLower = (body: string) =>
      check({
        'native/upper.c': 'int upper_count;\n\nvoid\nupper_run (void)\n{\n    lower_run ();\n}\n',
        'native/io/lower.c': `void\nlower_run (void)\n{\n    ${body}\n}\n`,
      })
    const circle = ['native/io/lower.c:1: imports itself by way of native/upper.c']
    assert.deepEqual(checkLower('upper_run ();'), circle)
    assert.deepEqual(checkLower('upper_count++;'), circle)
    assert.deepEqual(checkLower('puts ("upper_run");  //  upper_count'), [])
  })

  it('ignores import statements inside strings and comments', () => {
    const text = "// import '../sockets/push.ts'\nexport const a = \"import '../sockets/push.ts'\""
    assert.deepEqual(check({ 'src/zctx/new.ts': text }), [])
  })

  it('sorts violations by file and line', () => {
    const upwards = "import '../index.ts'"
    const found = check({
      'src/zctx/new.ts': `export default 1\nimport '../index.ts'`,
      'src/raw/library/a.ts': upwards,
    })
    assert.deepEqual(
      found.map((line) => line.split(': ')[0]),
      ['src/raw/library/a.ts:1', 'src/zctx/new.ts:1', 'src/zctx/new.ts:2'],
    )
  })

  it('prints the violations and exits with 1 when run as a script', () => {
    check({ 'src/zctx/new.ts': 'export default 1' })
    assert.deepEqual(run(), { status: 1, stderr: 'src/zctx/new.ts:1: default export\n' })
  })

  it('prints nothing and exits with 0 if there are no violations', () => {
    check({})
    assert.deepEqual(run(), { status: 0, stderr: '' })
  })

  function run(): { status: number | null; stderr: string } {
    const command = ['scripts/test/program.mjs', 'scripts/layers/main.ts', root]
    const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' })
    return { status, stderr }
  }
})
