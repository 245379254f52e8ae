/**
 * Returns a local address at which nothing listens. Its port was opened and closed by the tests, and is given
 * to no other program. `hooks.ts` chooses it, and child programs inherit it.
 */
export function absentPeer(): string {
  return process.env.CZMQ_TEST_ABSENT ?? ''
}
