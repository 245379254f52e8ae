import type { Transfer } from '../transfer/types.ts'
import { mistakesOfFields } from './check-configuration.ts'
import { type Mistake, mistakesOfLine } from './check-rules.ts'

const ALGORITHMS = ['md5', 'sha1', 'sha256', 'sha512']

/** Validates a driver's `transfer`. */
export function* mistakesOfTransfer(transfer: Transfer): Iterable<Mistake> {
  yield* mistakesOfFields('transfer', transfer, ['checksum', 'shell'])
  const { checksum } = transfer
  if (checksum === undefined) return
  yield* mistakesOfFields('transfer.checksum', checksum, ['command', 'prefix', 'algorithm'])
  yield* mistakesOfLine('transfer.checksum.command', checksum.command)
  if (checksum.prefix !== undefined) yield* mistakesOfLine('transfer.checksum.prefix', checksum.prefix)
  if (!/%[fp]/.test(checksum.command)) yield ['transfer.checksum.command', 'has no %f or %p for the file']
  if (!ALGORITHMS.includes(checksum.algorithm))
    yield ['transfer.checksum.algorithm', `is not one of ${ALGORITHMS.join(', ')}`]
}
