import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { C } from '../../src/raw/index.ts'
import type { Pointer } from '../../src/raw/types.ts'
import { temporaryFolder } from './folder.ts'

/** Returns the text that `print` writes to a C `FILE`, as Latin-1. */
export function captureCOutput(print: (file: Pointer<'FILE'>) => void): string {
  const path = join(temporaryFolder(), 'printed')
  const file = C.fopen(path, 'wb')
  assert.ok(file)
  print(file)
  C.fclose(file)
  return readFileSync(path, 'latin1')
}
