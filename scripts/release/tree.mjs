// Checks that a release is made from the branch main, without uncommitted changes.

import { run } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

const MAX_LISTED_FILES = 5

/**
 * @param {Machine} machine
 * @returns {string[]}
 */
export function findGitProblems(machine) {
  const branch = run(machine, 'git', ['branch', '--show-current'])
  const status = run(machine, 'git', ['status', '--porcelain'])
  if (!branch.ok || !status.ok) return [`git cannot read this folder: ${branch.problem || status.problem}`]
  const name = branch.output.trim()
  const changed = status.output.split('\n').filter((line) => line !== '')
  return [
    ...(name === 'main' ? [] : [`the branch is ${name || 'none'}, not main`]),
    ...(changed.length === 0
      ? []
      : [`not committed: ${formatFileList(changed.map((line) => line.slice(3)))}`]),
  ]
}

/** @param {string[]} files */
export function formatFileList(files) {
  const others = files.length - MAX_LISTED_FILES
  return files.slice(0, MAX_LISTED_FILES).join(', ') + (others > 0 ? ` and ${others} more` : '')
}
