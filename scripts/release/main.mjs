// `npm run release -- --dry-run`: packs everything, checks that it can be published, and lists the remaining
// manual steps. Without `--dry-run`, it only prints the commands that publish the tarballs. This script
// itself never publishes.

import { parseArgs } from 'node:util'
import { runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { findChangelogProblems, hasReleaseDate, isFirstRelease } from './changelog.mjs'
import { findFallbackProblems } from './fallbacks.mjs'
import { findLicenceProblems } from './licences.mjs'
import { findLinkProblems } from './links.mjs'
import { sortForPublishing } from './order.mjs'
import { findContentProblems } from './pack/contents.mjs'
import { packTarballs } from './pack/tarballs.mjs'
import { listManualSteps, listPublishCommands, NAME_STEP } from './person.mjs'
import { readPackage } from './read.mjs'
import { findSizeProblems } from './sizes.mjs'
import { findGitProblems } from './tree.mjs'
import { findUnbuiltPackages, findVersionProblems, readManifests } from './versions.mjs'

const machine = thisMachine()

runScript('release', () => {
  const { values } = parseArgs({ options: { 'dry-run': { type: 'boolean', default: false } } })
  const manifests = readManifests(machine)
  const version = manifests[0]?.version ?? ''
  if (!values['dry-run']) {
    const isFirst = isFirstRelease(machine, version)
    const commands = listPublishCommands(sortForPublishing(manifests, { isFirst }), version)
    throw new SetupError(`this script does not publish. Run npm run release -- --dry-run, and then the commands below.
${(isFirst ? [NAME_STEP, ...commands] : commands).join('\n')}`)
  }
  checkRelease(manifests, version)
})

/**
 * @param {import('./versions.mjs').Manifest[]} manifests
 * @param {string} version
 */
function checkRelease(manifests, version) {
  const early = printResults({
    'branch and files': findGitProblems(machine),
    versions: findVersionProblems(manifests),
    'repository, bugs and homepage': findLinkProblems(manifests[0] ?? {}),
    changelog: findChangelogProblems(machine, version),
    'native packages': findUnbuiltPackages(machine),
  })
  const packed = packTarballs(machine)
  const contents = packed.map((each) => readPackage(machine, each))
  const packedManifests = contents.map(({ manifest }) => manifest)
  const late = printResults({
    'dependencies in the tarballs': findVersionProblems(packedManifests),
    'files and links': packed.flatMap((each) => findContentProblems(machine, each)),
    'pinned sources': contents.flatMap(findFallbackProblems),
    licences: contents.flatMap(findLicenceProblems),
    sizes: contents.flatMap(findSizeProblems),
  })
  console.log('\nTarballs, in the order in which they are published:')
  for (const name of sortForPublishing(packedManifests, { isFirst: isFirstRelease(machine, version) })) {
    const found = packed.find((each) => each.name === name)
    if (found) console.log(`  ${(found.bytes / 1e6).toFixed(2)} MB  ${found.file}`)
  }
  console.log('\nManual steps:')
  for (const each of listManualSteps(version, hasReleaseDate(machine, version))) console.log(`  * ${each}`)
  const count = early + late
  if (count > 0)
    throw new SetupError(`${count} problem${count > 1 ? 's' : ''} to solve before anything is published`)
}

/**
 * @param {Record<string, string[]>} results the problems of each check
 * @returns {number} the number of problems
 */
function printResults(results) {
  for (const [name, problems] of Object.entries(results)) {
    console.log(`${problems.length === 0 ? 'ok    ' : 'FAILED'} ${name}`)
    for (const each of problems) console.log(`         ${each}`)
  }
  return Object.values(results).flat().length
}
