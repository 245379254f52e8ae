import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const foldersToRemove: string[] = []

/** Creates a folder before each test of the calling suite, and removes it after the test. */
export function freshFolder(): () => string {
  let folder = ''
  beforeEach(() => {
    folder = createFolder()
  })
  afterEach(() => removeFolder(folder))
  return () => folder
}

/** Creates a folder that is removed when this process exits. It needs no suite, so child programs can use it. */
export function temporaryFolder(): string {
  const folder = createFolder()
  if (foldersToRemove.push(folder) === 1) process.once('exit', removeTemporaryFolders)
  return folder
}

/** Makes a {@link temporaryFolder} the working directory of this process. */
export function enterFreshFolder(): string {
  const folder = temporaryFolder()
  process.chdir(folder)
  // Windows does not remove the working directory
  process.prependOnceListener('exit', () => process.chdir(tmpdir()))
  return folder
}

function createFolder(): string {
  return mkdtempSync(join(tmpdir(), 'czmq-test-'))
}

function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
}

function removeTemporaryFolders(): void {
  for (const folder of foldersToRemove) removeFolder(folder)
}
