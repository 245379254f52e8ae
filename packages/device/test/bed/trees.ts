// Makes, transfers and compares the folders of the tests with several SFTP servers.

import { deepEqual } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import type { Device, TransferOptions, Transferred } from '../../src/index.ts'
import type { SftpBed } from './sftp-servers.ts'

const SHARED =
  'mkdir -p shared/folder; printf 1 >shared/one; printf 2 >shared/two; printf 3 >shared/folder/three'
const SHARED_TREE = { 'shared/one': '1', 'shared/two': '2', 'shared/folder/three': '3' }

/** Empties a folder, and runs a shell script there. */
export function fillFolder(folder: string, script: string): void {
  execFileSync('sh', ['-ec', `umask 22; find . -mindepth 1 -delete; ${script}`], { cwd: folder })
}

/** Returns the content of each file below a folder, and `-> TARGET` for each link, by their relative paths. */
export function readTree(folder: string, prefix = ''): Record<string, string> {
  const entries = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const [path, name] = [`${folder}/${entry.name}`, prefix + entry.name]
    if (entry.isDirectory()) return Object.entries(readTree(path, `${name}/`))
    return [[name, entry.isSymbolicLink() ? `-> ${readlinkSync(path)}` : readFileSync(path, 'utf8')]]
  })
  return Object.fromEntries(entries)
}

interface Outcome {
  readonly skipped: readonly string[]
  /** The codes of the warnings. */
  readonly codes: readonly (string | undefined)[]
}

/** Runs a folder's transfer, without printing its warnings. */
export async function observe(transfer: () => Promise<Transferred>): Promise<Outcome> {
  const skipped: string[] = []
  const warnings = await collectWarnings(async () => skipped.push(...((await transfer()).skipped ?? [])))
  return { skipped: skipped.sort(), codes: warnings.map(({ code }) => code) }
}

/** Fills both sides with scripts, and uploads the local folder to `app`. The server also has `shared`. */
export function upload(
  bed: SftpBed,
  host: Device,
  [local, remote]: readonly [string, string],
  options?: TransferOptions,
): Promise<Outcome> {
  fillFolder(bed.local, local)
  fillFolder(bed.home, `${SHARED}; mkdir app; cd app; ${remote}`)
  return observe(() => host.upload(bed.local, 'app', { recursive: true, ...options }))
}

/** Checks that `app` has exactly these entries, and that nothing else on the server has changed. */
export function checkServer({ home }: SftpBed, app: Record<string, string>): void {
  const entries = Object.entries(app).map(([path, value]) => [`app/${path}`, value])
  deepEqual(readTree(home), { ...SHARED_TREE, ...Object.fromEntries(entries) })
}
