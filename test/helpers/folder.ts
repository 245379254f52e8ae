import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A new folder for each test of the suite that calls this; it is gone afterwards. */
export function freshFolder(): () => string {
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'czmq-test-'))
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))
  return () => folder
}

/** Makes a new folder the working directory of this process, and removes it at exit. */
export function enterFreshFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-test-'))
  process.chdir(folder)
  process.once('exit', () => {
    // Windows does not remove the working directory
    process.chdir(tmpdir())
    rmSync(folder, { recursive: true, force: true })
  })
  return folder
}
