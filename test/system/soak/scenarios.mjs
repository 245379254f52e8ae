// The soak scenarios, by name.

import * as background from './scenarios/background.mjs'
import * as messages from './scenarios/messages.mjs'
import * as planted from './scenarios/planted.mjs'
import * as security from './scenarios/security.mjs'
import * as sockets from './scenarios/sockets.mjs'

/**
 * @typedef {object} Scenario
 * @property {(round: number) => unknown} step leaves only objects that the next step uses
 * @property {() => unknown} [end] destroys the objects that all steps share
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
 * The number of worker threads that a round starts. Node and koffi may keep memory for each thread, so these
 * scenarios may leak as much per thread as {@link BASELINE}, and no more.
 *
 * @type {Record<string, number>}
 */
export const threads = { workers: 1, 'terminated-workers': 1, agents: 1, gossip: 2 }

/** The scenario with worker threads that use koffi once, and do not load this package. */
export const BASELINE = 'bare-workers'

/** The scenarios of a normal run, without the planted leaks that test the trend analysis. */
export const defaultScenarios = Object.keys(scenarios).filter(
  (name) => name !== BASELINE && !name.startsWith('planted-'),
)

/** The scenarios that need their own network, because zbeacon cannot use the loopback interface. */
export const broadcastScenarios = ['actor-beacons']
