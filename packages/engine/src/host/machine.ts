// Detects the interpreters on this machine.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { NO_PYTHON } from './platform.ts'

const run = promisify(execFile)

/** The available languages, with the versions of their interpreters. */
export interface Languages {
  node: string
  /** Absent if there is no `python3`. */
  python?: string
}

export async function findLanguages(): Promise<Languages> {
  const node = process.versions.node
  const python = NO_PYTHON === null ? await versionOfPython() : null
  return python === null ? { node } : { node, python }
}

async function versionOfPython(): Promise<string | null> {
  try {
    const code = 'import platform; print(platform.python_version())'
    const { stdout } = await run('python3', ['-c', code], { timeout: 30_000 })
    return stdout.trim()
  } catch {
    return null
  }
}
