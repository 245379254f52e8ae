/**
 * Returns how often a test repeats itself: `few` times in `npm test`, and otherwise `all` times.
 * `npm test -- heavy` runs each quick test file that calls this function again, with all rounds.
 */
export function chooseRounds(few: number, all: number): number {
  return process.env.CZMQ_TEST_ROUNDS === 'few' ? few : all
}
