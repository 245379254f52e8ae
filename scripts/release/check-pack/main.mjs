// `npm run pack:check`: packs everything, and tests it as a user with only Node and npm would use it: without
// a compiler, and without the system's libczmq, libzmq and libsodium. It needs root to hide those in a mount
// namespace. It stops at the first failure. The last line on stdout is "N passed, N failed".
//
// `--arch arm64` tests the package for that processor, with Node in qemu. `--remote-tools` tests only the
// tools that are used with @czmq/remote, and uses the system's libraries.

import { rmSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { run, runScript, SetupError, thisMachine } from '../../setup/machine.mjs'
import { summaryLine } from '../../test/output.mjs'
import { contentProblems } from '../pack/contents.mjs'
import { tarballs } from '../pack/tarballs.mjs'
import { tryDependents } from './dependents.mjs'
import { nodeFor } from './emulation.mjs'
import { tryGitInstallation } from './git.mjs'
import { installed, isNative, onlyCzmq } from './install.mjs'
import { hidden } from './isolation.mjs'
import { tryBundle, tryFirstMessage, tryOthers, tryPrograms } from './programs.mjs'
import { tryProjects } from './projects.mjs'
import { ordinaryWorld, tryRemoteTools } from './remote-tools.mjs'

const machine = thisMachine()
const options = /** @type {const} */ ({
  arch: { type: 'string', default: machine.arch },
  'remote-tools': { type: 'boolean' },
})
let passed = 0
runScript('pack:check', () => {
  let failed = 1
  try {
    main()
    failed = 0
  } finally {
    console.log(summaryLine({ passed, failed, skipped: 0 }))
  }
})

/** @param {string} what */
function pass(what) {
  passed++
  console.log(what)
}

function main() {
  const { values, positionals: projects } = parseArgs({ options, allowPositionals: true })
  if (values['remote-tools']) {
    for (const line of tryRemoteTools(machine, ordinaryWorld(machine), tarballs(machine, []))) pass(line)
    return
  }
  const { arch } = values
  const node = nodeFor(machine, arch)
  const packed = tarballs(machine)
  if (!packed.some(({ name }) => name === `@czmq/native-linux-${arch}`))
    throw new SetupError(`there is no package for ${arch}; run: npm run build:prebuilt -- --arch ${arch}`)
  if (projects.length === 0) lookAt(packed)
  const npm = hidden(machine, [process.execPath])
  const folder = installed(npm, packed, `linux-${arch}`)
  try {
    if (projects.length === 0) {
      const world = hidden(machine, node)
      console.log(`Node ${world(folder, ['-p', 'process.version + " for " + process.arch']).trim()}`)
      for (const attempt of [tryPrograms, tryOthers, tryBundle])
        for (const line of attempt(world, folder, arch)) pass(line)
    }
    // The remaining checks use bundlers and compilers, which have native code for this machine only
    if (arch !== machine.arch) return
    if (projects.length === 0) {
      pass(tryFirstMessage(npm, packed, `linux-${arch}`))
      tryChoice(npm, packed)
      for (const line of tryDependents(machine, npm, packed)) pass(line)
      for (const line of tryRemoteTools(machine, npm, packed)) pass(line)
      pass(tryGitInstallation(machine))
    }
    for (const line of tryProjects(machine, packed, folder, projects)) pass(line)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * Checks that npm chooses the right native package for each platform.
 *
 * @param {import('./isolation.mjs').World} npm
 * @param {import('../pack/tarballs.mjs').Tarball[]} packed
 */
function tryChoice(npm, packed) {
  for (const { name } of packed.filter(isNative)) {
    rmSync(installed(npm, onlyCzmq(packed), name.replace('@czmq/native-', '')), { recursive: true })
    pass(`npm chooses ${name}: fine`)
  }
}

/**
 * Runs static checks on the tarballs.
 *
 * @param {import('../pack/tarballs.mjs').Tarball[]} packed
 */
function lookAt(packed) {
  for (const { file, bytes, entries } of packed)
    console.log(`${(bytes / 1e6).toFixed(2)} MB  ${entries.length} files  ${file}`)
  const problems = packed.flatMap((tarball) => [
    ...contentProblems(machine, tarball),
    ...toolProblems(['publint/src/cli.js', 'run', tarball.file, '--strict']),
  ])
  // Only index.js uses the entry "later"
  const rules = ['--exclude-entrypoints', 'later']
  for (const { name, file } of packed)
    if (!name.includes('native'))
      problems.push(...toolProblems(['@arethetypeswrong/cli/dist/index.js', file, ...rules]))
  if (problems.length > 0) throw new SetupError(problems.join('\n'))
  pass('publint, attw, contents and links: fine')
}

/** @param {string[]} words a file in node_modules, and its arguments */
function toolProblems([file, ...args]) {
  const outcome = run(machine, process.execPath, [`node_modules/${file}`, ...args])
  return outcome.ok ? [] : [`${file}:\n${outcome.problem}`]
}
