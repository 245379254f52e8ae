// Downloads the sources that packages/native/sources.json pins, checks their SHA-256, and unpacks them for
// each build.

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { run, SetupError } from '../setup/machine.mjs'
import { applyPatches } from './patches.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/**
 * @typedef {object} Source
 * @property {string} version the source package's version
 * @property {string} folder its path in a Debian archive
 * @property {Record<string, string>} files the SHA-256 of each file, by name
 * @property {string[]} licences the paths of the licence files in the source
 */
/** @typedef {{ date: string, archives: string[], packages: Record<string, Source> }} Sources */

/** apt's own downloader, which uses apt's network settings and checks the digest. */
const APT_HELPER = '/usr/lib/apt/apt-helper'
/** Describes Debian's archives. It belongs to python-apt-common, which Ubuntu has, too. */
const DEBIAN_TEMPLATE = 'usr/share/python-apt/templates/Debian.info'
const DOWNLOAD_FOLDER = 'build/prebuild/sources'

/**
 * @param {Machine} machine
 * @returns {Sources}
 */
export function readSources(machine) {
  return JSON.parse(readFileSync(join(machine.project, 'packages/native/sources.json'), 'utf8'))
}

/**
 * Unpacks each source package into its own subfolder, and applies the patches.
 *
 * @param {Machine} machine
 * @param {string} folder
 */
export function unpackSources(machine, folder) {
  const { archives: snapshots, packages } = readSources(machine)
  const archives = [...listMirrors(machine), ...findMainArchive(machine), ...snapshots]
  mkdirSync(join(machine.project, DOWNLOAD_FOLDER), { recursive: true })
  for (const [name, source] of Object.entries(packages)) {
    for (const [file, digest] of Object.entries(source.files))
      fetchSourceFile(machine, archives, source, file, digest)
    const description = Object.keys(source.files).find((file) => file.endsWith('.dsc')) ?? ''
    const from = join(machine.project, DOWNLOAD_FOLDER, description)
    const outcome = run(machine, 'dpkg-source', ['-q', '--no-check', '-x', from, join(folder, name)])
    if (!outcome.ok) throw new SetupError(`dpkg-source failed:\n${outcome.problem}`)
  }
  applyPatches(machine, folder)
}

/**
 * Returns the repositories in the machine's apt configuration. They serve the pinned versions only until
 * Debian publishes newer ones.
 *
 * @param {Machine} machine
 */
function listMirrors(machine) {
  const { output } = run(machine, 'apt-get', ['indextargets', '--no-release-info', '--format', '$(REPO_URI)'])
  return [...new Set(output.split('\n').filter(Boolean))].map((address) => address.replace(/\/$/, ''))
}

/**
 * Returns Debian's main archive, if the machine knows its address. The repositories of a derivative lack the
 * pinned revisions, and the snapshot archive limits the rate of requests.
 *
 * @param {Machine} machine
 */
function findMainArchive(machine) {
  const path = join(machine.root, DEBIAN_TEMPLATE)
  const address = existsSync(path) && /^BaseURI: *(\S+\/debian)\/?$/m.exec(readFileSync(path, 'utf8'))?.[1]
  return address ? [address] : []
}

/**
 * @param {Machine} machine
 * @param {string[]} archives
 * @param {Source} source
 * @param {string} file
 * @param {string} digest
 */
function fetchSourceFile(machine, archives, source, file, digest) {
  const target = join(machine.project, DOWNLOAD_FOLDER, file)
  if (existsSync(target) && digestFile(target) === digest) return
  machine.say(`Fetching ${file}`)
  const problems = []
  for (const archive of archives) {
    const problem = download(machine, `${archive}/${source.folder}/${file}`, target, digest)
    if (problem === null) return
    problems.push(problem)
  }
  const advice = 'Add a Debian mirror to "archives" in packages/native/sources.json, and try again'
  throw new SetupError(`${file} cannot be fetched:\n${problems.join('\n')}\n${advice}`)
}

/**
 * @param {Machine} machine
 * @param {string} address
 * @param {string} target
 * @param {string} digest
 * @returns {string | null} the error output, or null on success
 */
function download(machine, address, target, digest) {
  const fresh = `${target}.new`
  rmSync(fresh, { force: true })
  const outcome = run(machine, APT_HELPER, ['download-file', address, fresh, `SHA256:${digest}`])
  if (!outcome.ok) return outcome.problem
  if (digestFile(fresh) !== digest) return `${address} has the wrong SHA-256`
  renameSync(fresh, target)
  return null
}

/** @param {string} path */
function digestFile(path) {
  return createHash('sha256').update(readFileSync(path)).digest('hex')
}
