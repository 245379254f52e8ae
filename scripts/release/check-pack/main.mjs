// `npm run pack:check`: packs everything, and tests it as a user who has only Node and npm would use it. Such
// a user has no compiler, and no system libczmq, libzmq or libsodium. The script needs root to hide those
// libraries in a mount namespace. It stops at the first failure. The last line on stdout is "N passed, N
// failed".
//
// `--arch arm64` tests the package for that processor, with Node in qemu. `--remote-tools` tests only the
// tools that are used with @czmq/remote, and uses the system's libraries.

import { rmSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { run, runScript, SetupError, thisMachine } from '../../setup/machine.mjs'
import { formatSummary } from '../../test/output.mjs'
import { findContentProblems } from '../pack/contents.mjs'
import { packTarballs } from '../pack/tarballs.mjs'
import { testDependents } from './dependents.mjs'
import { provideNodeCommand } from './emulation.mjs'
import { testGitInstallation } from './git.mjs'
import { installTarballs, isNative, selectCzmqTarballs } from './install.mjs'
import { createIsolatedRunner } from './isolation.mjs'
import { testBundles, testOtherPackages, testPrograms, timeFirstMessage } from './programs.mjs'
import { testProjects } from './projects.mjs'
import { createSystemLibraryRunner, testRemoteTools } from './remote-tools.mjs'

const machine = thisMachine()
const options = /** @type {const} */ ({
  arch: { type: 'string', default: machine.arch },
  'remote-tools': { type: 'boolean' },
})
let passedCount = 0
let skippedCount = 0
runScript('pack:check', () => {
  let failed = 1
  try {
    main()
    failed = 0
  } finally {
    console.log(formatSummary({ passed: passedCount, failed, skipped: skippedCount }))
  }
})

/** @param {string} what */
function reportPass(what) {
  passedCount++
  console.log(what)
}

/** @param {{ skipped: string, need: string }} part */
function reportSkip({ skipped, need }) {
  // As in `npm test`, a missing tool is an error in CI, where .ci/install should have installed it
  if (machine.env.CI === 'true') throw new SetupError(`${skipped}: there is no ${need}`)
  skippedCount++
  console.log(`skipped without ${need}: ${skipped}`)
}

function main() {
  const { values, positionals: projects } = parseArgs({ options, allowPositionals: true })
  if (values['remote-tools']) {
    for (const line of testRemoteTools(
      machine,
      createSystemLibraryRunner(machine),
      packTarballs(machine, []),
    ))
      reportPass(line)
    return
  }
  const { arch } = values
  const node = provideNodeCommand(machine, arch)
  const packed = packTarballs(machine)
  if (!packed.some(({ name }) => name === `@czmq/native-linux-${arch}`))
    throw new SetupError(`there is no package for ${arch}; run: npm run build:prebuilt -- --arch ${arch}`)
  if (projects.length === 0) lintTarballs(packed)
  const npm = createIsolatedRunner(machine, [process.execPath])
  const folder = installTarballs(npm, packed, `linux-${arch}`)
  try {
    if (projects.length === 0) {
      const runNode = createIsolatedRunner(machine, node)
      console.log(`Node ${runNode(folder, ['-p', 'process.version + " for " + process.arch']).trim()}`)
      for (const attempt of [testPrograms, testOtherPackages, testBundles])
        for (const line of attempt(runNode, folder, arch)) reportPass(line)
    }
    // The remaining checks use bundlers and compilers, which have native code for this machine only
    if (arch !== machine.arch) return
    if (projects.length === 0) {
      reportPass(timeFirstMessage(npm, packed, `linux-${arch}`))
      testPackageSelection(npm, packed)
      for (const part of testDependents(machine, npm, packed)) {
        if (typeof part === 'string') reportPass(part)
        else reportSkip(part)
      }
      for (const line of testRemoteTools(machine, npm, packed)) reportPass(line)
      reportPass(testGitInstallation(machine))
    }
    for (const line of testProjects(machine, packed, folder, projects)) reportPass(line)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * Checks that npm chooses the right native package for each platform.
 *
 * @param {import('./isolation.mjs').NodeRunner} npm
 * @param {import('../pack/tarballs.mjs').Tarball[]} packed
 */
function testPackageSelection(npm, packed) {
  for (const { name } of packed.filter(isNative)) {
    rmSync(installTarballs(npm, selectCzmqTarballs(packed), name.replace('@czmq/native-', '')), {
      recursive: true,
    })
    reportPass(`npm chooses ${name}: fine`)
  }
}

/**
 * Runs static checks on the tarballs.
 *
 * @param {import('../pack/tarballs.mjs').Tarball[]} packed
 */
function lintTarballs(packed) {
  for (const { file, bytes, entries } of packed)
    console.log(`${(bytes / 1e6).toFixed(2)} MB  ${entries.length} files  ${file}`)
  const problems = packed.flatMap((tarball) => [
    ...findContentProblems(machine, tarball),
    ...runLinter(['publint/src/cli.js', 'run', tarball.file, '--strict']),
  ])
  // Skip the entry "later", which is internal to index.js
  const rules = ['--exclude-entrypoints', 'later']
  for (const { name, file } of packed)
    if (!name.includes('native'))
      problems.push(...runLinter(['@arethetypeswrong/cli/dist/index.js', file, ...rules]))
  if (problems.length > 0) throw new SetupError(problems.join('\n'))
  reportPass('publint, attw, contents and links: fine')
}

/** @param {string[]} words the linter's script in node_modules, followed by its arguments */
function runLinter([file, ...args]) {
  const outcome = run(machine, process.execPath, [`node_modules/${file}`, ...args])
  return outcome.ok ? [] : [`${file}:\n${outcome.problem}`]
}
