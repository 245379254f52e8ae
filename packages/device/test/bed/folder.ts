import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Creates a folder for one server or suite. Unlike the shared helpers, it retries the removal. */
export function testFolder(): { path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), 'device-test-'))
  return { path, remove: () => remove(path) }
}

/** Retries, because a shell or ssh that has just been disconnected may still write a file. */
function remove(path: string, attempts = 5): void {
  try {
    rmSync(path, { recursive: true, force: true, maxRetries: 2, retryDelay: 50 })
  } catch (error) {
    if (attempts === 0) throw error
    remove(path, attempts - 1)
  }
}
