// `npm run test:drafts [-- test files]`: runs the tests of draft sockets, once with the addon and once with
// poll(2). It uses the library in CZMQ_LIBRARY, or else builds one with drafts. The last line on stdout is "N
// passed, N failed".

import { SetupError, thisMachine } from '../../setup/machine.mjs'
import { runMocha } from '../mocha.mjs'
import { formatSummary, showFailures } from '../output.mjs'
import { provideDraftLibrary } from './library.mjs'

const DRAFT_TESTS = [
  'test/sockets/draft.test.ts',
  'test/sockets/draft-ends.test.ts',
  'test/sockets/datagram.test.ts',
  'test/sockets/sequences.test.ts',
  'test/sockets/from-handle.test.ts',
  'test/guards/sockets.test.ts',
  'test/zsock/draft.test.ts',
  'test/system/attacks/drafts.test.ts',
  'test/system/fuzz/fuzz.long.test.ts',
  'test/system/fuzz/lifecycle.long.test.ts',
]

process.exitCode = await main(process.argv.slice(2))

/** @param {string[]} args */
async function main(args) {
  try {
    process.env.CZMQ_LIBRARY ??= provideDraftLibrary(thisMachine())
    // Tests fail instead of being skipped if the library has no drafts
    process.env.DRAFTS = 'required'
  } catch (error) {
    if (!(error instanceof SetupError)) throw error
    console.error(`test:drafts: ${error.message}`)
    console.log(formatSummary({ passed: 0, failed: 1, skipped: 0 }))
    return 1
  }
  const sum = { passed: 0, failed: 0, skipped: 0 }
  for (const backend of ['addon', 'poll'])
    await runWithBackend(sum, backend, args.length > 0 ? args : DRAFT_TESTS)
  console.log(formatSummary(sum))
  return sum.failed === 0 ? 0 : 1
}

/**
 * @param {{ passed: number, failed: number, skipped: number }} sum
 * @param {string} backend
 * @param {string[]} args
 */
async function runWithBackend(sum, backend, args) {
  console.log(`\n${backend}`)
  process.env.CZMQ_EVENT_LOOP = backend
  const result = await runMocha(args)
  showFailures(result)
  sum.passed += result.passed
  sum.failed += result.failed
  sum.skipped += result.skipped
}
