/** The messages that each sender has queued when its context or process ends. */
export const MESSAGES: readonly string[] = Array.from({ length: 50 }, (_, index) => `message ${index}`)

/** Prints the monotonic time in nanoseconds, which tells the test that the end begins. */
export function reportEnd(): void {
  console.log(String(process.hrtime.bigint()))
}
