// Runs the steps of setup in order: Node's version, system packages, npm packages, build.

import { build, isBuilt } from '../compile/build.mjs'
import { isAddonBuildCurrent, reportAddonProblem, tryBuildAddon } from '../compile/native.mjs'
import { prepareInstallation } from './installation.mjs'
import { withLock } from './lock.mjs'
import { SetupError } from './machine.mjs'
import { requireNode } from './node-version.mjs'
import { buildLibrary, canBuildLibrary, suggestOwnLibrary } from './own-library.mjs'
import { suggestInstallation } from './package-managers.mjs'
import { arePackagesInstalled, installPackages } from './packages.mjs'
import { describeNeeds, findUnmetNeeds, installOptionalPackages, installSystemPackages } from './system.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */
/** @typedef {import('./system.mjs').Need} Need */
/** @typedef {{ required: Need[], optional: Need[] }} Profile the system packages that a command needs */

/** @type {Record<string, Profile>} */
const PROFILES = {
  start: { required: ['library'], optional: [] },
  test: { required: ['library'], optional: ['headers', 'compiler', 'gyp', 'networks', 'python'] },
  benchmark: { required: ['library', 'headers', 'compiler', 'gyp'], optional: [] },
  build: { required: [], optional: [] },
  install: { required: [], optional: [] },
}

/**
 * @param {string | undefined} name the profile's name
 * @param {Machine} machine
 * @returns {number} the exit code
 */
export function setUp(name, machine) {
  try {
    const profile = profileOf(name)
    requireNode(machine)
    const wasAddonCurrent = isAddonBuildCurrent(machine)
    if (name === 'install') withLock(machine, () => prepareInstallation(machine))
    else if (!wasAddonCurrent || !isReady(profile, machine))
      withLock(machine, () => installAndBuild(profile, machine))
    // Some tests are skipped without the addon, so print why it is missing before every test run
    if (name === 'test' && wasAddonCurrent) reportAddonProblem(machine)
    return 0
  } catch (error) {
    if (!(error instanceof SetupError)) throw error
    machine.say(`setup: ${error.message}`)
    return 1
  }
}

/** @param {string | undefined} name */
function profileOf(name) {
  const profile = name === undefined ? undefined : PROFILES[name]
  if (profile !== undefined) return profile
  throw new SetupError(
    `unknown profile "${name ?? ''}"; the profiles are ${Object.keys(PROFILES).join(', ')}`,
  )
}

/**
 * @param {Profile} profile
 * @param {Machine} machine
 */
function isReady({ required, optional }, machine) {
  return (
    findUnmetNeeds([...required, ...optional], machine).length === 0 &&
    arePackagesInstalled(machine) &&
    isBuilt(machine)
  )
}

/**
 * Installs and builds whatever is missing. It checks everything again, because the previous holder of the
 * lock may have done the work.
 *
 * @param {Profile} profile
 * @param {Machine} machine
 */
function installAndBuild({ required, optional }, machine) {
  const missing = [...installSystemPackages(required, machine), ...installOptionalPackages(optional, machine)]
  const needsOwnLibrary = missing.includes('library') && canBuildLibrary(machine)
  const unmet = missing.filter((need) => need !== 'library' || !needsOwnLibrary)
  const advice = suggestInstallation(missing, machine)
  if (unmet.some((need) => required.includes(need))) {
    const alternative = unmet.includes('library') ? suggestOwnLibrary(machine) : ''
    throw new SetupError(`${describeNeeds(missing)} missing. ${advice}${alternative}`)
  }
  if (unmet.length > 0) machine.say(`Some tests are skipped without ${describeNeeds(unmet)}. ${advice}`)
  if (!arePackagesInstalled(machine)) installPackages(machine)
  if (!isBuilt(machine)) build(machine)
  if (needsOwnLibrary) buildLibrary(machine)
  if (!isAddonBuildCurrent(machine)) tryBuildAddon(machine)
}
