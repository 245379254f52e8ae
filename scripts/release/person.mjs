// The steps of a release that a person must do by hand.

/** npm checks a new name only when the package is published, and a published version can never be used again. */
export const NAME_STEP =
  'First release only: the commands publish czmq before the native packages, because npm may refuse the name as too similar to zmq. ' +
  "Run them one at a time. If npm refuses czmq, publish nothing else: ask npm's support for the name, or rename the packages."

/**
 * @param {string} version
 * @param {boolean} isDated whether CHANGELOG.md has the date of the release
 * @returns {string[]}
 */
export function listManualSteps(version, isDated) {
  return [
    'package.json: set repository, bugs and homepage. Packing gives them to the other packages.',
    'Dependencies: run npm outdated. Each range in peerDependencies must include the latest version, after its tests have passed.',
    'Tests: .ci/run --full must pass for this commit, with the recordings of devices.',
    'Registry: create the organisation czmq, which owns the scope @czmq. Your account needs two-factor authentication.',
    'Tests on real Windows, macOS and Alpine: the workflow ci must have one green run for this commit, with all its jobs.',
    '@czmq/device: no job logs in to a host from these systems. Run a command over ssh from each by hand.',
    ...(isDated ? [] : [`CHANGELOG.md: write the date of the release after "## ${version}".`]),
    'All READMEs, CHANGELOG.md, getting-started.md, installing.md, platforms.md, comparison.md and coming-from-zeromq.js.md: remove the notes that czmq is not on npm, and say what ran on real machines.',
    'Reference: host build/docs of npm run docs, and link it from all READMEs.',
    NAME_STEP,
    'Publish: npm run release prints the commands.',
  ]
}

/**
 * @param {string[]} names in the order of publishing
 * @param {string} version
 * @returns {string[]}
 */
export function listPublishCommands(names, version) {
  return [
    `  git tag v${version}`,
    ...names.map((name) => `  npm publish --access public build/pack/${tarballName(name, version)}`),
    `  git push origin v${version}`,
  ]
}

/**
 * Returns the file name that npm gives a tarball.
 *
 * @param {string} name
 * @param {string} version
 */
export function tarballName(name, version) {
  return `${name.replace('@', '').replace('/', '-')}-${version}.tgz`
}
