// The fields of package.json that lead readers of a published package to its source. They are set once, in
// czmq's package.json, and packing copies them to the other packages.

/** @typedef {string | { url?: string }} Link */
/** @typedef {{ repository?: Link, bugs?: Link, homepage?: Link }} Links */

const LINK_FIELDS = /** @type {const} */ (['repository', 'bugs', 'homepage'])

/**
 * @param {Links} manifest czmq's package.json
 * @returns {string[]}
 */
export function findLinkProblems(manifest) {
  return LINK_FIELDS.filter((field) => webAddressOf(manifest[field]) === null).map(
    (field) => `package.json needs "${field}", with an https URL`,
  )
}

/**
 * Returns the `repository`, `bugs` and `homepage` fields for another package of this repository.
 *
 * @param {Links} manifest czmq's package.json
 * @param {string} directory the package's folder in the repository
 */
export function inheritLinks({ repository, bugs, homepage }, directory) {
  const source = typeof repository === 'string' ? { type: 'git', url: repository } : repository
  return { repository: source && { ...source, directory }, bugs, homepage }
}

/**
 * Returns the base URL of the repository's files at this version's tag, or null if the URL is unknown.
 *
 * @param {Links & { version: string }} manifest czmq's package.json
 */
export function findFilesUrl({ repository, version }) {
  const address = webAddressOf(repository)
  return address && `${address.replace(/(\.git)?\/?$/, '')}/blob/v${version}/`
}

/** @param {Link | undefined} link */
function webAddressOf(link) {
  const url = typeof link === 'string' ? link : link?.url
  return /^(?:git\+)?(https:\/\/\S+)$/.exec(url ?? '')?.[1] ?? null
}
