import { checkNoArguments, checkNoMore } from '../common/c-arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { C } from '../raw/index.ts'
import { checkZ85 } from './z85.ts'

/** A pair of CURVE keys, each as 40 characters of Z85. */
export interface CurveKeypair {
  /** The key to share with peers. */
  publicKey: string
  /** The key to keep private. */
  secretKey: string
}

/** The size of a key in Z85: 40 characters and a NUL. */
const KEY_BUFFER_BYTES = 41

function readKey(memory: Buffer): string {
  return memory.toString('latin1', 0, KEY_BUFFER_BYTES - 1)
}

/**
 * Generates a random CURVE key pair.
 *
 * C: `zmq_curve_keypair`
 * @throws {@link CzmqError} `ENOTSUP` when libzmq was built without CURVE.
 */
export function curveKeypair(): CurveKeypair
export function curveKeypair(...extra: unknown[]): CurveKeypair {
  checkNoArguments('{ publicKey, secretKey } = zmq.curveKeypair()', extra)
  const publicKey = Buffer.alloc(KEY_BUFFER_BYTES)
  const secretKey = Buffer.alloc(KEY_BUFFER_BYTES)
  if (C.zmq_curve_keypair(publicKey, secretKey) === -1) throw failure('zmq_curve_keypair')
  return { publicKey: readKey(publicKey), secretKey: readKey(secretKey) }
}

/**
 * Derives the public key from a secret key.
 *
 * C: `zmq_curve_public`
 * @param secretKey - 40 characters of Z85.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid key.
 * @throws {@link CzmqError} `ENOTSUP` when libzmq was built without CURVE.
 */
export function curvePublic(secretKey: string): string
export function curvePublic(secretKey: string, ...extra: unknown[]): string {
  checkNoMore('publicKey = zmq.curvePublic(secretKey)', secretKey, extra)
  const checked = checkZ85('secretKey', secretKey)
  if (checked.length !== KEY_BUFFER_BYTES - 1) throw invalidValue('secretKey', 'must have 40 characters')
  const publicKey = Buffer.alloc(KEY_BUFFER_BYTES)
  if (C.zmq_curve_public(publicKey, checked) === -1) throw failure('zmq_curve_public')
  return readKey(publicKey)
}
