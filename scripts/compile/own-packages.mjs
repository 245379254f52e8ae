// The packages of this repository beside czmq, each behind those that it uses.

/**
 * @typedef {object} OwnPackage
 * @property {string} name its public name
 * @property {string} folder relative to the project
 * @property {string} [bundle] script that bundles a part of it, once it is compiled
 * @property {string[]} [sources] its folders with sources, if there are others than `src`
 */

/** @type {OwnPackage[]} */
export const ownPackages = [
  {
    name: '@czmq/remote',
    folder: 'packages/remote',
    bundle: 'scripts/compile/page.mjs',
    sources: ['src', 'page'],
  },
  { name: '@czmq/engine', folder: 'packages/engine', bundle: 'scripts/compile/engine-runtime.mjs' },
  { name: '@czmq/device', folder: 'packages/device' },
]
