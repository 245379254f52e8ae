import type { Encoder } from '../../protocol/encoder.ts'
import type { Frame, Header } from '../../protocol/messages.ts'

/** So many items may be on their way before the reader has asked for more: at first, and when it has waited for many at once. */
export const WINDOW = 256
export const WIDEST = 1024
/** And so many bytes. */
export const WINDOW_BYTES: number = 1024 * 1024

/** What a stream needs of its connection. Nothing is sent while there is none. */
export interface StreamPort {
  emit(command: 'NEXT' | 'CANCEL', header: Header): void
  /** Sends items, or an end, which may be sent again. */
  sendOn(frames: Frame[]): void
  /** For the items of one message. */
  encoder(): Encoder
  /** The message that ends a stream which has failed. */
  packFailure(header: Header, error: unknown): Frame[]
}
