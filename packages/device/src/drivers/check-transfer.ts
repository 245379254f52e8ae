import type { Transfer } from '../transfer/types.ts'
import { validateFieldNames } from './check-configuration.ts'
import { type FieldError, validateLine } from './check-rules.ts'

const ALGORITHMS = ['md5', 'sha1', 'sha256', 'sha512']

/** Validates a driver's `transfer`. */
export function* validateTransfer(transfer: Transfer): Iterable<FieldError> {
  yield* validateFieldNames('transfer', transfer, ['checksum', 'shell'])
  const { checksum } = transfer
  if (checksum === undefined) return
  yield* validateFieldNames('transfer.checksum', checksum, ['command', 'prefix', 'algorithm'])
  yield* validateLine('transfer.checksum.command', checksum.command)
  if (checksum.prefix !== undefined) yield* validateLine('transfer.checksum.prefix', checksum.prefix)
  if (!/%[fp]/.test(checksum.command)) yield ['transfer.checksum.command', 'has no %f or %p for the file']
  if (!ALGORITHMS.includes(checksum.algorithm))
    yield ['transfer.checksum.algorithm', `is not one of ${ALGORITHMS.join(', ')}`]
}
