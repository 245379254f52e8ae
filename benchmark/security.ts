import { cProgram, nodeProgram, pythonContestants } from './contestants.ts'
import { compareRates, mapValues } from './method/compare.ts'
import { createRunner, start } from './method/programs.ts'
import { tabulate } from './method/tables.ts'

/** Must equal `BATCH` in `peers/secure.c`. */
const CLIENTS_AT_ONCE = 50

/**
 * Measures how many clients per second each server accepts. The clients run in a C process; each connects, makes
 * one request and disconnects.
 */
export function measureHandshakes(): Promise<string> {
  const servers = {
    C: cProgram('secure', 'serve'),
    czmq: nodeProgram('secure.ts', 'serve'),
    'czmq, with a handler': nodeProgram('secure.ts', 'handler'),
    ...pythonContestants('secure.py', 'serve'),
  }
  const layout = {
    title: `clients accepted per second, ${CLIENTS_AT_ONCE} at once`,
    own: 'czmq',
    peers: ['C'],
  }
  return tabulate(layout, { PLAIN: 'plain', CURVE: 'curve' }, (mechanism) => {
    const starters = mapValues(servers, (program) => async () => {
      const server = start(program, mechanism)
      return createRunner([start(cProgram('secure'), 'connect', mechanism, await server.line())], [server])
    })
    return compareRates(starters, { warmUp: 1000, step: CLIENTS_AT_ONCE })
  })
}
