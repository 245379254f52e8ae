// The repository's packages other than czmq. Each is listed after its dependencies.

/**
 * @typedef {object} OwnPackage
 * @property {string} name its public name
 * @property {string} folder relative to the project
 * @property {string} [bundle] an extra bundling script, which runs after compilation
 * @property {string[]} [sources] its source folders; the default is `src`
 */

/** @type {OwnPackage[]} */
export const WORKSPACE_PACKAGES = [
  {
    name: '@czmq/remote',
    folder: 'packages/remote',
    bundle: 'scripts/compile/page.mjs',
    sources: ['src', 'page'],
  },
  { name: '@czmq/engine', folder: 'packages/engine', bundle: 'scripts/compile/engine-runtime.mjs' },
  { name: '@czmq/device', folder: 'packages/device' },
]
