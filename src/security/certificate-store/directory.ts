import fs, { type Dirent } from 'node:fs'
import { join } from 'node:path'
import { certificateFileError, SECRET_SUFFIX } from '../../certificates/file.ts'
import { fileFingerprint } from '../../certificates/fingerprint.ts'
import { readCertificate, writeNewFiles } from '../certificate/files.ts'
import { type Certificate, publicCertificate, toPublicFile } from '../certificate/index.ts'
import type { CertificateStorage } from './storage.ts'

/** The result of reading a file, and the file's fingerprint at that time. */
interface CachedFile {
  readonly fingerprint: string
  readonly result: Certificate | Error
}

/** The number of files that are read concurrently, enough to keep Node's thread pool busy. */
const MAX_CONCURRENT_READS = 16
/** The errors that are not cached, because they can end without a change to the file. */
const TRANSIENT_CODES = new Set<unknown>(['ENOENT', 'EMFILE', 'ENFILE'])

/** Stores certificates in a directory and its subdirectories. A file is read again only if it has changed. */
export class DirectoryStorage implements CertificateStorage {
  readonly #directory: string
  /** The cached files, sorted by path. */
  #files: ReadonlyMap<string, CachedFile> = new Map()
  /** The most recently requested scan. */
  #latestScan: Promise<void> = Promise.resolve()
  /** The scan that is queued but has not started yet. */
  #queuedScan: Promise<void> | null = null

  constructor(directory: string) {
    this.#directory = directory
  }

  async read(): Promise<ReadonlyMap<string, Certificate>> {
    await this.#refresh()
    const certificates = new Map<string, Certificate>()
    for (const { result } of this.#files.values()) {
      if (!(result instanceof Error) && !certificates.has(result.publicKey))
        certificates.set(result.publicKey, result)
    }
    return certificates
  }

  files(): [string, Certificate | Error][] {
    return [...this.#files].map(([path, { result }]) => [path, result])
  }

  async add(certificate: Certificate, name = defaultName(certificate)): Promise<void> {
    const path = join(this.#directory, name)
    try {
      await fs.promises.mkdir(this.#directory, { recursive: true })
    } catch (error) {
      throw certificateFileError(error as NodeJS.ErrnoException, this.#directory)
    }
    await writeNewFiles([toPublicFile(certificate, path)])
  }

  async remove(publicKey: string): Promise<boolean> {
    await this.#refresh()
    const paths = [...this.#files].filter(
      ([, { result }]) => !(result instanceof Error) && result.publicKey === publicKey,
    )
    for (const [path] of paths) await removeFile(path)
    return paths.length > 0
  }

  /**
   * Scans the directory. Scans run one at a time, and callers share a scan only if it has not started yet, so
   * each caller sees all changes made before its call.
   */
  #refresh(): Promise<void> {
    this.#queuedScan ??= this.#queueScan()
    return this.#queuedScan
  }

  #queueScan(): Promise<void> {
    const reading = this.#latestScan.then(() => {
      this.#queuedScan = null
      return this.#readAll()
    })
    this.#latestScan = reading.catch(() => {})
    return reading
  }

  async #readAll(): Promise<void> {
    const paths = (await listFiles(this.#directory)).sort()
    const files = new Map<string, CachedFile>()
    for (let at = 0; at < paths.length; at += MAX_CONCURRENT_READS) {
      const batch = paths.slice(at, at + MAX_CONCURRENT_READS)
      const found = await Promise.all(batch.map(async (path) => [path, await this.#readFile(path)] as const))
      for (const [path, cached] of found) if (cached) files.set(path, cached)
    }
    this.#files = files
  }

  async #readFile(path: string): Promise<CachedFile | null> {
    try {
      const fingerprint = fileFingerprint(await fs.promises.stat(path, { bigint: true }))
      const before = this.#files.get(path)
      return before?.fingerprint === fingerprint
        ? before
        : { fingerprint, result: await readCertificateOrError(path) }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
      return { fingerprint: '', result: certificateFileError(error as NodeJS.ErrnoException, path) }
    }
  }
}

async function readCertificateOrError(path: string): Promise<Certificate | Error> {
  try {
    return publicCertificate(await readCertificate(path))
  } catch (error) {
    if (TRANSIENT_CODES.has((error as NodeJS.ErrnoException).code)) throw error
    return error as Error
  }
}

/**
 * Lists files recursively, without following links to directories. Hidden and secret files are skipped, and a
 * missing directory is treated as empty. An unreadable subdirectory is itself listed, so that it is reported
 * as a problem.
 */
async function listFiles(root: string): Promise<string[]> {
  try {
    return await listFilesRecursively(root)
  } catch (error) {
    throw certificateFileError(error as NodeJS.ErrnoException, root)
  }
}

async function listFilesRecursively(directory: string): Promise<string[]> {
  const paths: string[] = []
  for (const entry of await readEntries(directory)) {
    if (entry.name.startsWith('.')) continue
    const path = join(directory, entry.name)
    if (entry.isDirectory()) paths.push(...(await listFilesRecursively(path).catch(() => [path])))
    else if (!entry.name.endsWith(SECRET_SUFFIX)) paths.push(path)
  }
  return paths
}

async function readEntries(directory: string): Promise<Dirent[]> {
  try {
    return await fs.promises.readdir(directory, { withFileTypes: true })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw error
  }
}

async function removeFile(path: string): Promise<void> {
  try {
    await fs.promises.rm(path, { force: true })
  } catch (error) {
    throw certificateFileError(error as NodeJS.ErrnoException, path)
  }
}

/**
 * Returns a file name with the key in hexadecimal, because Z85 has characters that are invalid in file names.
 */
function defaultName(certificate: Certificate): string {
  return `${certificate.publicKeyBytes.toString('hex')}.txt`
}
