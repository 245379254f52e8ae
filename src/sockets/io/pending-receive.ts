/** A waiting call. */
export interface PendingReceive {
  /** Tries to complete the call with a message; returns whether the call is finished. */
  readonly serve: () => boolean
  readonly fail: (reason: unknown) => void
  /** For a REQ socket, the sequence number of the last request sent before this call. */
  readonly request: number
  readonly isExclusive: boolean
  /** Set for a call of `consume`, which pauses while its function's promise is pending. */
  readonly consumer: { readonly isPaused: boolean } | null
  /** Whether the call only watches for a message, so that its end gives up no reply. */
  readonly onlyWatches: boolean
}

/** How a call takes its message. */
export interface Reader<Form> {
  /** Returns undefined if no message has arrived. */
  readonly take: () => Form | undefined
  /**
   * Whether the call fails instead of waiting beside another exclusive one. That is true for `receive` and its
   * variants, which the program may have abandoned, but not for iterations and streams.
   */
  readonly isExclusive: boolean
}
