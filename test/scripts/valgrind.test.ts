import assert from 'node:assert/strict'
import { isOwnError, parseFindings } from '../../scripts/test/memory/valgrind.mjs'

const ADDON = '/x/build/Release/czmq.node'
const NODE = '/usr/bin/node'
const ALLOCATOR = '/usr/libexec/valgrind/vgpreload_memcheck-amd64-linux.so'

/** Returns an error in valgrind's XML format. */
function formatError(kind: string, ...frames: [object: string, name: string][]): string {
  const stack = frames.map(
    ([object, name]) => `<frame><ip>0x1</ip><obj>${object}</obj><fn>${name}</fn></frame>`,
  )
  return `<error><unique>0x1</unique><kind>${kind}</kind><what>something</what><stack>${stack.join('\n')}</stack></error>`
}

describe('valgrind findings', () => {
  it('are parsed from XML', () => {
    const xml = `<valgrindoutput>${formatError('InvalidRead', [ADDON, 's_drain'])}\n${formatError('Leak_DefinitelyLost')}</valgrindoutput>`
    assert.deepEqual(parseFindings(xml), [
      { kind: 'InvalidRead', text: 'something', frames: [{ object: ADDON, name: 's_drain' }] },
      { kind: 'Leak_DefinitelyLost', text: 'something', frames: [] },
    ])
  })

  const cases: [what: string, ours: boolean, xml: string][] = [
    [
      'memory of the addon that is lost',
      true,
      formatError('Leak_DefinitelyLost', [ALLOCATOR, 'malloc'], [ADDON, 's_watch']),
    ],
    [
      'a reference that the addon made',
      true,
      formatError(
        'Leak_DefinitelyLost',
        [ALLOCATOR, 'operator new(unsigned long)'],
        [NODE, 'napi_create_reference'],
        [ADDON, 's_watch'],
      ),
    ],
    [
      'an external that still exists at exit',
      false,
      formatError(
        'Leak_DefinitelyLost',
        [ALLOCATOR, 'operator new(unsigned long)'],
        [NODE, 'napi_create_external'],
        [ADDON, 's_watch'],
      ),
    ],
    [
      'memory that Node allocates internally during an addon call',
      false,
      formatError('Leak_DefinitelyLost', [ALLOCATOR, 'malloc'], [NODE, 'uv_run']),
    ],
    [
      'an out-of-bounds write by the addon',
      true,
      formatError('InvalidWrite', [ALLOCATOR, 'memcpy'], [ADDON, 's_drain']),
    ],
    [
      'a read of memory that libzmq has freed',
      true,
      formatError('InvalidRead', ['/lib/x86_64-linux-gnu/libzmq.so.5', '?']),
    ],
    [
      "the collector's look at the stack",
      false,
      formatError('UninitCondition', [NODE, 'heap::base::Stack'], [ADDON, 's_drain']),
    ],
    [
      'a branch on uninitialised memory in the addon',
      true,
      formatError('UninitCondition', [ADDON, 's_drain']),
    ],
  ]
  for (const [what, ours, xml] of cases) {
    it(`${what} is ${ours ? 'reported' : 'ignored'}`, () => {
      assert.deepEqual(parseFindings(xml).map(isOwnError), [ours])
    })
  }
})
