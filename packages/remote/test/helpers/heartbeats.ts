export const HEARTBEAT = { interval: 200, timeout: 60_000 }
/** Only for tests with the shared clock, because a stalled process would exceed this timeout. */
export const SHORT_HEARTBEAT = { interval: 200, timeout: 2000 }
