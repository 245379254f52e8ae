// Orders the packages so that each is published after its dependencies, and can be installed at once.

import { dependenciesOf } from './versions.mjs'

/** @typedef {import('./versions.mjs').Manifest} Manifest */

/**
 * @param {Manifest[]} manifests
 * @returns {string[]} the names
 */
export function sortForPublishing(manifests) {
  /** @type {string[]} */
  const order = []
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
