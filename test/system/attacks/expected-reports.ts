const OVERSIZED_FRAME_LINE = /^.* was disconnected, because it sent a frame above maxMessageSize .*\n/gm
const OTHER_PROTOCOL_LINE = /^.*\[CZMQ_OTHER_PROTOCOL\].*\n/gm
const TRACE_HINT_LINE = /^\(Use `node --trace-warnings .*\n/m

/** Removes what a socket prints once if a peer exceeds its `maxMessageSize` after the handshake, or speaks another protocol. */
export function withoutExpectedReports(output: string): string {
  return output
    .replaceAll(OVERSIZED_FRAME_LINE, '')
    .replaceAll(OTHER_PROTOCOL_LINE, '')
    .replace(TRACE_HINT_LINE, '')
}
