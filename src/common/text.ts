/**
 * `czmq/text`: how this package and those beside it read the text of users, and show text of others. It loads no native
 * code.
 */
export { parseDuration } from './duration.ts'
export { decodeText, normalizeText } from './encoding.ts'
export { parseJson } from './json.ts'
export { linesOf } from './lines.ts'
export { alignColumns, escapeControls, escapeLines } from './terminal.ts'
