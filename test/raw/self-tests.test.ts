import assert from 'node:assert/strict'
import { C } from '../../src/raw/checked.ts'
import { classes } from '../../src/raw/generated/index.ts'
import { runChild } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'

/** These take seconds or use the network. `zsock_test` rebinds a port that another process may take. */
const SKIPPED_TESTS = [
  'zauth_test',
  'zbeacon_test',
  'zdir_test',
  'zfile_test',
  'zgossip_test',
  'zproxy_test',
  'zsock_test',
]

const exportedTests = Object.values(classes)
  .flatMap((each) => Object.keys(each.prototypes))
  .filter((each) => /^z\w+_test$/.test(each) && each in C)

describe('the self-tests of libczmq', () => {
  it('are all exported', () => {
    assert.deepEqual(
      SKIPPED_TESTS.filter((each) => !exportedTests.includes(each)),
      [],
    )
    assert.equal(exportedTests.length, 30)
  })

  it('pass when called through the raw API (slow or non-isolated ones are skipped)', async () => {
    const folder = temporaryFolder()
    const fast = exportedTests.filter((each) => !SKIPPED_TESTS.includes(each))
    const outcome = await runChild('test/raw/children/self-tests.ts', { args: fast, cwd: folder })
    assert.deepEqual(
      { code: outcome.code, signal: outcome.signal, ended: outcome.stderr.trim().split('\n') },
      { code: 0, signal: null, ended: fast },
    )
  })
})
