function rethrow(reason: unknown): never {
  throw reason
}

/**
 * Makes an unhandled rejection fail the running test, because it would end a user's process. Mocha ignores it,
 * but fails a test on an uncaught exception. Further calls do nothing.
 */
export function failOnUnhandledRejections(): void {
  process.off('unhandledRejection', rethrow).on('unhandledRejection', rethrow)
}
