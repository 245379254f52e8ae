// `npm run release -- --dry-run`: packs everything, checks that it can be published, and lists the remaining
// manual steps. Without `--dry-run`, it only prints the commands that publish the tarballs. This script
// itself never publishes.

import { parseArgs } from 'node:util'
import { runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { changelogProblems, isDated } from './changelog.mjs'
import { licenceProblems } from './licences.mjs'
import { publishingOrder } from './order.mjs'
import { contentProblems } from './pack/contents.mjs'
import { tarballs } from './pack/tarballs.mjs'
import { publishCommands, tasks } from './person.mjs'
import { readPackage } from './read.mjs'
import { sizeProblems } from './sizes.mjs'
import { treeProblems } from './tree.mjs'
import { manifestsOf, missingNatives, versionProblems } from './versions.mjs'

const machine = thisMachine()

runScript('release', () => {
  const { values } = parseArgs({ options: { 'dry-run': { type: 'boolean', default: false } } })
  const manifests = manifestsOf(machine)
  const version = manifests[0]?.version ?? ''
  if (!values['dry-run']) {
    const names = publishingOrder(manifests)
    throw new SetupError(`nothing is published from here. A person runs these commands, after npm run release -- --dry-run:
${publishCommands(names, version).join('\n')}`)
  }
  check(manifests, version)
})

/**
 * @param {import('./versions.mjs').Manifest[]} manifests
 * @param {string} version
 */
function check(manifests, version) {
  const early = report({
    'branch and files': treeProblems(machine),
    versions: versionProblems(manifests),
    changelog: changelogProblems(machine, version),
    'native packages': missingNatives(machine),
  })
  const packed = tarballs(machine)
  const contents = packed.map((each) => readPackage(machine, each))
  const late = report({
    'dependencies in the tarballs': versionProblems(contents.map(({ manifest }) => manifest)),
    'files and links': packed.flatMap((each) => contentProblems(machine, each)),
    licences: contents.flatMap(licenceProblems),
    sizes: contents.flatMap(sizeProblems),
  })
  console.log('\nTarballs, in the order in which they are published:')
  for (const name of publishingOrder(contents.map(({ manifest }) => manifest))) {
    const found = packed.find((each) => each.name === name)
    if (found) console.log(`  ${(found.bytes / 1e6).toFixed(2)} MB  ${found.file}`)
  }
  console.log('\nLeft to a person:')
  for (const each of tasks(version, isDated(machine, version))) console.log(`  * ${each}`)
  const count = early + late
  if (count > 0)
    throw new SetupError(`${count} problem${count > 1 ? 's' : ''} to solve before anything is published`)
}

/**
 * @param {Record<string, string[]>} results the problems of each check
 * @returns {number} the number of problems
 */
function report(results) {
  for (const [name, problems] of Object.entries(results)) {
    console.log(`${problems.length === 0 ? 'ok    ' : 'FAILED'} ${name}`)
    for (const each of problems) console.log(`         ${each}`)
  }
  return Object.values(results).flat().length
}
