// Detects the interpreters on this machine.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { PYTHON_UNSUPPORTED_REASON } from './platform.ts'

const execFileAsync = promisify(execFile)

/** The available languages, with the versions of their interpreters. */
export interface Languages {
  node: string
  /** Absent if there is no `python3`. */
  python?: string
}

export async function findLanguages(): Promise<Languages> {
  const node = process.versions.node
  const python = PYTHON_UNSUPPORTED_REASON === null ? await getPythonVersion() : null
  return python === null ? { node } : { node, python }
}

async function getPythonVersion(): Promise<string | null> {
  try {
    const code = 'import platform; print(platform.python_version())'
    const { stdout } = await execFileAsync('python3', ['-c', code], { timeout: 30_000 })
    return stdout.trim()
  } catch {
    return null
  }
}
