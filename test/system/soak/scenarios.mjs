// What is done again and again, by name.

import * as background from './scenarios/background.mjs'
import * as messages from './scenarios/messages.mjs'
import * as planted from './scenarios/planted.mjs'
import * as security from './scenarios/security.mjs'
import * as sockets from './scenarios/sockets.mjs'

/**
 * @typedef {object} Scenario
 * @property {(round: number) => unknown} step leaves nothing behind but what the next step uses
 * @property {() => unknown} [end] ends what all steps share
 */

/** @type {Record<string, () => Scenario | Promise<Scenario>>} */
export const scenarios = {
  ...messages.scenarios,
  ...sockets.scenarios,
  ...background.scenarios,
  ...security.scenarios,
  ...planted.scenarios,
}

/**
 * How many worker threads a round starts. koffi does not give back what it has taken in a thread, so these may lose as much as
 * as many threads of {@link BASELINE}, and no more.
 *
 * @type {Record<string, number>}
 */
export const threads = { workers: 1, 'terminated-workers': 1, agents: 1, gossip: 2 }

/** Worker threads that know nothing of this package, and use koffi once. */
export const BASELINE = 'bare-workers'

/** Those of a run, without the leaks that were planted to test the judge. */
export const ordinary = Object.keys(scenarios).filter(
  (name) => name !== BASELINE && !name.startsWith('planted-'),
)

/** Those that need a network of their own, because zbeacon cannot use the loopback interface. */
export const broadcasting = ['actor-beacons']
