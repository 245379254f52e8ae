// Turns the patches of each library into the commits of a git repository in build/fork, and back. The tag
// `upstream` marks the release. A commit's message is its patch's text, and ends with `Patch: NAME`.

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { applyPatch, PATCH_FOLDER, readPatches } from '../patches.mjs'
import { unpackArchives } from '../sources.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('../patches.mjs').Patch} Patch */
/** @typedef {{ machine: Machine, source: string, folder: string }} Fork */

const FORK_FOLDER = 'build/fork'
/** A user's settings must not change the exported files. */
const GIT_VARIABLES = {
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'czmq',
  GIT_AUTHOR_EMAIL: '',
  GIT_COMMITTER_NAME: 'czmq',
  GIT_COMMITTER_EMAIL: '',
}

/**
 * Creates the repositories. It replaces earlier ones only if all their changes have been exported.
 *
 * @param {Machine} machine
 */
export function editPatches(machine) {
  const forks = listForks(machine)
  const unsaved = forks.find((fork) => existsSync(fork.folder) && !isExported(fork))
  if (unsaved)
    throw new SetupError(`${unsaved.folder} has changes. Export them, or delete that folder to discard them`)

  withReleases(machine, (releases) => {
    for (const fork of forks) {
      // It is moved into place last, so that an interrupted run leaves no partial series to be exported
      const fresh = { ...fork, folder: join(releases, fork.source) }
      commitSeries(fresh)
      rmSync(fork.folder, { recursive: true, force: true })
      renameSync(fresh.folder, fork.folder)
      machine.say(`${FORK_FOLDER}/${fork.source} has a commit for each patch`)
    }
  })
}

/**
 * Replaces the patches with the commits of each repository that has changed.
 *
 * @param {Machine} machine
 */
export function exportPatches(machine) {
  const forks = listForks(machine).filter((fork) => !existsSync(fork.folder) || !isExported(fork))
  for (const fork of forks) requireCurrent(fork)
  const series = new Map(forks.map((fork) => [fork, formatSeries(fork)]))

  for (const [fork, patches] of series) {
    for (const { path } of patchesOf(fork)) rmSync(join(machine.project, path))
    for (const { path, text } of patches) writeFileSync(join(machine.project, path), text)
    markAsExported(fork)
    machine.say(`${PATCH_FOLDER}/${fork.source} has ${patches.length} patches`)
  }
}

/**
 * Moves the commits onto the releases that sources.json now pins. Git merges with the old release as its base,
 * whereas an old patch file may apply in the wrong place without an error.
 *
 * @param {Machine} machine
 */
export function rebasePatches(machine) {
  const forks = listForks(machine)
  for (const fork of forks) requireCurrent(fork)

  withReleases(machine, (releases) => {
    for (const fork of forks) {
      const release = { ...fork, folder: join(releases, fork.source) }
      commitRelease(release)
      const old = git(fork, 'rev-parse', 'upstream').trim()
      git(fork, 'fetch', '--quiet', '--force', release.folder, 'tag', 'upstream')
      git(fork, 'rebase', '--quiet', '--onto', 'upstream', old)
    }
  })
}

/**
 * @param {Machine} machine
 * @returns {Fork[]}
 */
function listForks(machine) {
  const sources = new Set(readPatches(machine).map(({ source }) => source))
  return [...sources].map((source) => ({
    machine,
    source,
    folder: join(machine.project, FORK_FOLDER, source),
  }))
}

/** @param {Fork} fork */
function patchesOf({ machine, source }) {
  return readPatches(machine).filter((patch) => patch.source === source)
}

/**
 * @param {Machine} machine
 * @param {(folder: string) => void} use gets a temporary folder with the unpatched sources
 */
function withReleases(machine, use) {
  mkdirSync(join(machine.project, FORK_FOLDER), { recursive: true })
  using temporary = mkdtempDisposableSync(join(machine.project, FORK_FOLDER, 'releases-'))
  const folder = temporary.path
  unpackArchives(machine, folder)
  use(folder)
}

/** @param {Fork} fork */
function commitRelease(fork) {
  git(fork, 'init', '--quiet', '--initial-branch=patches')
  commitAll(fork, `The release of ${fork.source}`)
  git(fork, 'tag', 'upstream')
}

/** @param {Fork} fork */
function commitSeries(fork) {
  commitRelease(fork)
  for (const patch of patchesOf(fork)) {
    applyPatch(fork.machine, patch, fork.folder)
    const reason = patch.text.slice(0, patch.text.search(/^--- /m)).trim()
    commitAll(fork, `${reason}\n\nPatch: ${basename(patch.path, '.patch')}`)
  }
  markAsExported(fork)
}

/**
 * @param {Fork} fork
 * @param {string} message
 */
function commitAll(fork, message) {
  git(fork, 'add', '--all', '--force')
  git(fork, 'commit', '--quiet', '--message', message)
}

/**
 * @param {Fork} fork
 * @returns {Patch[]}
 */
function formatSeries(fork) {
  const commits = git(fork, 'rev-list', '--reverse', 'upstream..HEAD').split('\n').filter(Boolean)
  const patches = commits.map((commit) => formatPatch(fork, commit))
  const misplaced = patches.find(({ path }, index) => path <= (patches[index - 1]?.path ?? ''))
  if (misplaced)
    throw new SetupError(
      `patches are applied by name, but ${misplaced.path} does not sort after the one before it`,
    )
  return patches
}

/**
 * @param {Fork} fork
 * @param {string} commit
 * @returns {Patch}
 */
function formatPatch(fork, commit) {
  const message = git(fork, 'log', '-1', '--format=%B', commit).trim()
  if (/^(fixup|squash|amend)! /.test(message))
    throw new SetupError(`${fork.folder} has a fixup commit. There, run: git rebase -i --autosquash upstream`)

  const [, reason, name] = /^(.+?)\s+^Patch: ([\w-]+)(?!.)/ms.exec(message) ?? []
  if (!name)
    throw new SetupError(
      `end the message of "${message.split('\n')[0]}" with a line such as "Patch: 299-my-fix"`,
    )

  // Digests and function names would change with each edit of an earlier patch
  const diff = git(fork, 'diff', '--no-renames', `${commit}^`, commit)
    .replace(/^(diff --git|index|new file mode|deleted file mode) .*\n/gm, '')
    .replace(/^(@@ .+? @@).*/gm, '$1')
  return {
    source: fork.source,
    path: `${PATCH_FOLDER}/${fork.source}/${name}.patch`,
    text: `${reason}\n\n${diff}`,
  }
}

/**
 * Throws if an export would lose something: an uncommitted edit, or a patch that the repository lacks.
 *
 * @param {Fork} fork
 */
function requireCurrent(fork) {
  if (!existsSync(fork.folder)) throw new SetupError(`${fork.folder} does not exist. Run fork.mjs edit first`)
  if (!isSettled(fork)) throw new SetupError(`commit the changes in ${fork.folder}, or finish its rebase`)
  if (git(fork, 'config', 'czmq.patches').trim() !== digestPatches(fork))
    throw new SetupError(
      `the patches of ${fork.source} have changed since fork.mjs edit. Move ${fork.folder} away, run edit again, and cherry-pick your commits`,
    )
}

/** @param {Fork} fork */
function markAsExported(fork) {
  git(fork, 'tag', '--force', 'exported')
  git(fork, 'config', 'czmq.patches', digestPatches(fork))
}

/** @param {Fork} fork */
function isExported(fork) {
  return isSettled(fork) && git(fork, 'rev-parse', 'HEAD') === git(fork, 'rev-parse', 'exported')
}

/**
 * Whether everything is committed, and no rebase is under way.
 *
 * @param {Fork} fork
 */
function isSettled(fork) {
  return git(fork, 'status', '--porcelain') === '' && git(fork, 'branch', '--show-current') !== ''
}

/** @param {Fork} fork */
function digestPatches(fork) {
  return createHash('sha256')
    .update(JSON.stringify(patchesOf(fork)))
    .digest('hex')
}

/**
 * @param {Fork} fork
 * @param {string[]} args
 * @returns {string} git's stdout
 */
function git({ machine, folder }, ...args) {
  // Without these variables, git would take the project's repository for a missing one
  const variables = { ...GIT_VARIABLES, GIT_DIR: join(folder, '.git'), GIT_WORK_TREE: folder }
  const outcome = run({ ...machine, project: folder }, 'git', args, variables)
  if (!outcome.ok) throw new SetupError(`git ${args[0]} failed in ${folder}:\n${outcome.problem}`)
  return outcome.output
}
