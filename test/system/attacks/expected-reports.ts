const OVERSIZED_FRAME_LINE = /^.* was disconnected, because it sent a frame above maxMessageSize .*\n/gm
const TRACE_HINT_LINE = /^\(Use `node --trace-warnings .*\n/m

/** Removes what a socket prints once if a peer exceeds its `maxMessageSize` after the handshake. */
export function withoutOversizedFrames(output: string): string {
  return output.replaceAll(OVERSIZED_FRAME_LINE, '').replace(TRACE_HINT_LINE, '')
}
