import { invalidType, invalidValue } from '../common/errors.ts'
import type { Zframe, Zmsg } from '../handles/message-kinds.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * A picture is a string with one letter for each value of a message. TypeScript derives the types of the
 * values from a literal picture. For any other string, they are `unknown[]`.
 */

/** The type that `send` takes for each letter. `z` takes no value. */
export interface SendTypes {
  /** -2³¹ to 2³¹−1. */
  i: number
  /** 0 to 255. */
  '1': number
  /** 0 to 65535. */
  '2': number
  /** 0 to 2³²−1. */
  '4': number
  /** 0 to 2⁶⁴−1. Use a bigint above `Number.MAX_SAFE_INTEGER`. */
  '8': number | bigint
  /** The old name of `4`. */
  u: number
  /** A string without NUL. */
  s: string
  /** Bytes, which are copied. */
  b: Uint8Array
  /** The same as `b`. In C, this is a `zchunk_t`. */
  c: Uint8Array
  /** A frame. Its content is copied, and the caller keeps ownership. */
  f: Zframe
  /** A dictionary with keys of 1 to 255 bytes. Keys and values must not contain NUL. */
  h: ReadonlyMap<string, string>
  /** A UUID, as 16 bytes or as a string with or without hyphens. */
  U: string | Uint8Array
  /** A pointer, which is valid only in this process. */
  p: Pointer | null
  /** A message. Its frames are copied, and the caller keeps ownership. */
  m: Zmsg
}

/** The type that `recv` returns for each letter. `z`, an empty frame, yields no value. */
export interface RecvTypes {
  /** -2³¹ to 2³¹−1. */
  i: number
  /** 0 to 255. */
  '1': number
  /** 0 to 65535. */
  '2': number
  /** 0 to 2³²−1. */
  '4': number
  /** 0 to 2⁶⁴−1. */
  '8': bigint
  /** The old name of `4`. */
  u: number
  /** A string. Invalid UTF-8 becomes U+FFFD, and NUL characters are kept. */
  s: string
  /** A copy of the bytes. */
  b: Buffer
  /** The same as `b`. */
  c: Buffer
  /** A frame, which the caller owns. */
  f: Zframe
  /** A dictionary in the format of `zhashx_pack`. */
  h: Map<string, string>
  /** A UUID, in the format of `crypto.randomUUID()`. */
  U: string
  /** An unchecked pointer. Use it only if the sender is in this process. */
  p: Pointer | null
  /** A message with all remaining frames, which the caller owns. */
  m: Zmsg
}

/** The type that `bsend` takes for each letter. */
export interface BsendTypes extends Pick<SendTypes, '1' | '2' | '4' | '8' | 'c' | 'f' | 'm' | 'p'> {
  /** A string of at most 255 bytes, without NUL. */
  s: string
  /** A string of at most 2³²−1 bytes, without NUL. */
  S: string
  /** A UUID, as 16 bytes or as a string with or without hyphens. */
  u: string | Uint8Array
}

/** The type that `brecv` returns for each letter. */
export interface BrecvTypes extends Pick<RecvTypes, '1' | '2' | '4' | '8' | 's' | 'c' | 'f' | 'm' | 'p'> {
  /** Like `s`, but of any length. */
  S: string
  /** A UUID, in the format of `crypto.randomUUID()`. */
  u: string
}

/** The types of a picture's values, or `never` if it has an unknown letter. */
export type PictureValues<
  Picture extends string,
  Types,
  Collected extends unknown[] = [],
> = string extends Picture
  ? unknown[]
  : Picture extends `z${infer Rest}`
    ? PictureValues<Rest, Types, Collected>
    : Picture extends `${infer Letter}${infer Rest}`
      ? Letter extends keyof Types
        ? PictureValues<Rest, Types, [...Collected, Types[Letter]]>
        : never
      : Collected

/** The values that `send` takes for a picture. */
export type SendValues<Picture extends string> = PictureValues<Picture, SendTypes>
/** The values that `recv` returns for a picture. */
export type RecvValues<Picture extends string> = Picture extends `${string}m${infer After}`
  ? After extends ''
    ? PictureValues<Picture, RecvTypes>
    : never
  : PictureValues<Picture, RecvTypes>
/** The values that `bsend` takes for a picture. */
export type BsendValues<Picture extends string> = Picture extends `${string}z${string}`
  ? never
  : PictureValues<Picture, BsendTypes>
/** The values that `brecv` returns for a picture. */
export type BrecvValues<Picture extends string> = Picture extends
  | `${string}z${string}`
  | `${string}m${string}${'f' | 'm'}${string}`
  ? never
  : PictureValues<Picture, BrecvTypes>

/** The picture if it is valid. Otherwise `never`, so that the call does not compile. */
export type CheckedPicture<Picture extends string, Types> = Picture extends ''
  ? never
  : [Types] extends [never]
    ? never
    : Picture

/** Splits a picture into letters, and checks that each is a key of `known`. */
export function parsePicture(picture: unknown, known: object): string[] {
  if (typeof picture !== 'string') throw invalidType('picture', 'a string', picture)
  if (picture === '') throw invalidValue('picture', 'must have a letter for each value')
  const letters = [...picture]
  const unknown = letters.find((letter) => !Object.hasOwn(known, letter))
  if (unknown !== undefined) {
    throw invalidValue('picture', `has a letter that is not one of ${Object.keys(known).join(' ')}`)
  }
  return letters
}

/** A letter of a picture for sending. */
interface Step<Encoder> {
  readonly encoder: Encoder
  /** The index of its value, and that value's name for error messages. `z` takes no value, and ignores them. */
  readonly index: number
  readonly name: string
}

/** A picture for sending. */
export interface SendPlan<Encoder> {
  readonly steps: readonly Step<Encoder>[]
  readonly valueCount: number
}

/** Checks a picture for sending, and finds the encoder and the value of each letter. */
export function planSending<Encoder>(picture: unknown, encoders: Record<string, Encoder>): SendPlan<Encoder> {
  let valueCount = 0
  const steps = parsePicture(picture, encoders).map((letter) => {
    const index = letter === 'z' ? valueCount : valueCount++
    return { encoder: encoders[letter] as Encoder, index, name: `values[${index}]` }
  })
  return { steps, valueCount }
}

export function checkValueCount({ valueCount }: SendPlan<unknown>, values: readonly unknown[]): void {
  if (values.length !== valueCount)
    throw invalidValue('picture', `needs ${valueCount} values, not ${values.length}`)
}

const MAX_CACHED_PICTURES = 256

/** Wraps a parser of pictures with a cache. A program uses few pictures, and parsing takes longer than sending. */
export function cacheByPicture<Plan>(parse: (picture: unknown) => Plan): (picture: unknown) => Plan {
  const plans = new Map<unknown, Plan>()
  return (picture) => {
    const known = plans.get(picture)
    if (known) return known
    if (plans.size >= MAX_CACHED_PICTURES) plans.clear()
    return plans.getOrInsertComputed(picture, parse)
  }
}

/** Rejects a picture in which one of `frameLetters` follows `m`, which takes all remaining frames. */
export function checkNothingAfterMessage(letters: string[], frameLetters: string): void {
  const end = letters.indexOf('m')
  if (end >= 0 && letters.slice(end + 1).some((letter) => frameLetters.includes(letter))) {
    throw invalidValue('picture', "must not take more frames after 'm', which takes all that are left")
  }
}
