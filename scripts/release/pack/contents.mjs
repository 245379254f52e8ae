// Checks a tarball for unexpected files, missing files, broken links, and pages that assume a clone.

import { posix } from 'node:path'
import { run } from '../../setup/machine.mjs'
import { findCloneAssumptions } from './pages.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./tarballs.mjs').Tarball} Tarball */

const EXPECTED_FILES = {
  czmq: [
    /^(README|CHANGELOG|SECURITY)\.md$|^LICENSE$|^package\.json$/,
    /^dist\/[\w-]+\.c?js$/,
    /^dist\/[\w-]+\.d\.c?ts$|^dist\/types\/(package\.json|.+\.d\.ts)$/,
    /^docs\/guide\/[\w.-]+\.(md|svg)$/,
    /^native\/(binding\.gyp|.+\.[ch])$/,
    /^examples\/README\.md$|^examples\/(?!deploy\/)[\w-]+\/(README\.md|[\w-]+\.(ts|py|c))$/,
    // The guide tells users to copy this file from the package
    /^examples\/tasks\/czmq_tasks\.py$/,
    // Users create keys and settings in examples/deploy, so list its files by name, without wildcards
    /^examples\/deploy\/(README\.md|Dockerfile|\.dockerignore|make-keys\.sh|(compose|kustomization)\.yaml)$/,
    /^examples\/deploy\/app\/((names|package)\.json|(squares|stock)\.mjs)$/,
    /^examples\/deploy\/kubernetes\/(engines|gateway|names|stock)\.yaml$/,
    /^examples\/deploy\/systemd\/czmq(\.env|-(engines|gateway|names|stock)\.service)$/,
  ],
  remote: [
    /^README\.md$|^LICENSE$|^package\.json$/,
    /^docs\/[\w-]+\.(md|png)$/,
    /^dist\/.+\.js$/,
    /^dist\/[\w-]+\.(cjs|d\.c?ts)$|^dist\/types\/(package\.json|.+\.d\.ts)$/,
  ],
  engine: [
    /^README\.md$|^LICENSE$|^package\.json$/,
    /^dist\/.+\.js$/,
    /^docs\/[\w-]+\.md$/,
    /^dist\/runtime\/(engine|host|czmq_engine\/\w+)\.py$/,
    /^dist\/runtime\/node\.cjs$/,
    /^dist\/[\w-]+\.(cjs|d\.c?ts)$|^dist\/types\/(package\.json|.+\.d\.ts)$/,
  ],
  device: [
    /^README\.md$|^LICENSE$|^package\.json$/,
    /^docs\/[\w-]+\.md$/,
    /^dist\/.+\.js$/,
    /^dist\/[\w-]+\.(cjs|d\.c?ts)$|^dist\/types\/(package\.json|.+\.d\.ts)$/,
  ],
  native: [/^README\.md$|^package\.json$|^versions\.json$|^czmq\.node$/, /^LICENSES\/[\w.+-]+\.txt$/],
}
const LINK_PATTERN = /\]\(([^)\s#]+)[^)]*\)/g

/**
 * @param {Machine} machine
 * @param {Tarball} tarball
 * @returns {string[]}
 */
export function findContentProblems(machine, { name, file, entries }) {
  const patterns = patternsOf(name)
  const superfluous = entries.filter((path) => !isExpectedFile(name, path))
  const absent = patterns.filter((pattern) => !entries.some((path) => pattern.test(path)))
  const wrong = entries
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      findPageProblems(path, run(machine, 'tar', ['xzOf', file, `package/${path}`]).output, entries),
    )
  return [
    ...superfluous.map((path) => `${name}: ${path} should not be in the package`),
    ...absent.map((pattern) => `${name}: no file matches ${pattern}`),
    ...wrong.map((each) => `${name}: ${each}`),
  ]
}

/**
 * @param {string} name the package's name
 * @param {string} path
 */
export function isExpectedFile(name, path) {
  return patternsOf(name).some((pattern) => pattern.test(path))
}

/**
 * @param {string} path
 * @param {string} text the page as it is published
 * @param {string[]} entries
 */
export function findPageProblems(path, text, entries) {
  // The changelog is exempt, because it also describes changes for users of a clone
  const assumptions = path === 'CHANGELOG.md' ? [] : findCloneAssumptions(text, entries)
  return [
    ...findDeadLinks(path, text, entries),
    ...assumptions.map((words) => `${path} assumes a clone: ${words}`),
  ]
}

/** @param {string} name */
function patternsOf(name) {
  if (name === 'czmq') return EXPECTED_FILES.czmq
  if (name === '@czmq/remote') return EXPECTED_FILES.remote
  if (name === '@czmq/device') return EXPECTED_FILES.device
  return name === '@czmq/engine' ? EXPECTED_FILES.engine : EXPECTED_FILES.native
}

/**
 * @param {string} path
 * @param {string} text
 * @param {string[]} entries
 */
function findDeadLinks(path, text, entries) {
  return [...text.matchAll(LINK_PATTERN)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target))
    .filter((target) => !isPacked(posix.join(posix.dirname(path), target), entries))
    .map((target) => `${path} links to ${target}, which does not exist`)
}

/**
 * @param {string} path a file or a folder
 * @param {string[]} entries
 */
function isPacked(path, entries) {
  return entries.some((each) => each === path || each.startsWith(`${path}/`))
}
