// Checks a tarball for unexpected files, missing files and broken links in its documents.

import { posix } from 'node:path'
import { run } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./tarballs.mjs').Tarball} Tarball */

const EXPECTED_FILES = {
  czmq: [
    /^(README|CHANGELOG)\.md$|^LICENSE$|^package\.json$/,
    /^dist\/[\w-]+\.c?js$/,
    /^dist\/[\w-]+\.d\.c?ts$|^dist\/types\/(package\.json|.+\.d\.ts)$/,
    /^docs\/guide\/[\w.-]+\.(md|svg)$/,
    /^native\/(binding\.gyp|.+\.[ch])$/,
    /^examples\/.+\.(ts|md)$|^examples\/deploy\/(?!.*node_modules)/,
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
  const superfluous = entries.filter((path) => !patterns.some((pattern) => pattern.test(path)))
  const absent = patterns.filter((pattern) => !entries.some((path) => pattern.test(path)))
  const dead = entries
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      findDeadLinks(path, run(machine, 'tar', ['xzOf', file, `package/${path}`]).output, entries),
    )
  return [
    ...superfluous.map((path) => `${name}: ${path} should not be in the package`),
    ...absent.map((pattern) => `${name}: no file matches ${pattern}`),
    ...dead.map((each) => `${name}: ${each}`),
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
