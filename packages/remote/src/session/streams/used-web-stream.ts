import { isErrored, isReadable, Readable } from 'node:stream'
import { ReadableStream } from 'node:stream/web'

/**
 * Throws for a web stream that was read to its end or cancelled, because it would arrive empty. `fetch` cancels
 * the body of a `Response` that is garbage-collected. Deno does not report this state.
 */
export function checkUnusedWebStream(stream: object): void {
  if (!(stream instanceof ReadableStream)) return
  // These functions accept web streams, although their types do not
  const readable = stream as unknown as Readable
  if (!Readable.isDisturbed(readable) || isReadable(readable) !== false || isErrored(readable)) return
  throw new TypeError(
    'The stream cannot be sent, because it was read or cancelled. Create a new one. For the body of a fetch, keep its Response until you send it',
  )
}
