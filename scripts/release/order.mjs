// Orders the packages so that each is published after its dependencies, and can be installed at once.

import { dependenciesOf } from './versions.mjs'

/** @typedef {import('./versions.mjs').Manifest} Manifest */

/**
 * @param {Manifest[]} manifests
 * @param {{ isFirst?: boolean }} [release] the first release begins with czmq, because npm may refuse that name
 * @returns {string[]} the names
 */
export function sortForPublishing(manifests, { isFirst = false } = {}) {
  /** @type {string[]} */
  const order = isFirst ? ['czmq'] : []
  // The repository's package.json does not list the native packages as dependencies, so they are added first
  const natives = manifests.filter(({ name }) => name.includes('/native-'))
  const add = (/** @type {Manifest} */ each) => {
    if (order.includes(each.name)) return
    for (const name of Object.keys(dependenciesOf(each))) {
      const needed = manifests.find((other) => other.name === name)
      if (needed) add(needed)
    }
    order.push(each.name)
  }
  for (const each of [...natives, ...manifests]) add(each)
  return order
}
