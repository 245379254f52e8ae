// `npm run test:macos`: builds both macOS binaries on Linux, and checks them with the tests in
// test/package/macos. No code runs on macOS. The last line on stdout is always "N passed, N failed".

import { requirePrograms } from '../../prebuild/programs.mjs'
import { requireBuild } from '../../prebuild/require.mjs'
import { runScript, thisMachine } from '../../setup/machine.mjs'
import { runMocha } from '../mocha.mjs'
import { formatSummary, showFailures } from '../output.mjs'

const machine = thisMachine()
runScript('test:macos', () => {
  requirePrograms(machine, { 'llvm-objdump': 'llvm' })
  for (const name of ['darwin-arm64', 'darwin-x64']) requireBuild(machine, name)
})
console.log(formatSummary(process.exitCode ? { passed: 0, failed: 1, skipped: 0 } : await test()))

async function test() {
  const result = await runMocha(
    ['files', 'sources', 'koffi-patch'].map((name) => `test/package/macos/${name}.ts`),
  )
  showFailures(result)
  if (result.failed > 0) process.exitCode = 1
  return result
}
