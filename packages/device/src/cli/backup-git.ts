import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { DeviceError } from '../target/errors.ts'
import { environmentWithout } from '../transport/environment.ts'
import { UsageError } from './ending.ts'

/** Environment variables that would point git at another repository. They are set inside git hooks. */
const ELSEWHERE = /^GIT_(DIR|WORK_TREE|INDEX_FILE|COMMON_DIR|OBJECT_DIRECTORY)$/
/** The fallback author, for machines where git has no user configured. */
const IDENTITY = ['-c', 'user.name=czmq-device', '-c', 'user.email=czmq-device@localhost']
const MOST_NAMED = 100
/** Git errors that mean another backup holds a lock or has just committed the same files. */
const CONCURRENT = /\.lock\b|cannot lock ref|nothing (added )?to commit|no changes added to commit/
const [ATTEMPTS, RETRY_MS] = [6, 100]

/** The history of a backup folder, kept by the system's git. */
export class History {
  readonly #folder: string

  private constructor(folder: string) {
    this.#folder = folder
  }

  /**
   * Opens the folder's repository, creating it if necessary. An enclosing repository is used only if it
   * already tracks files in the folder, because it may be public and configurations contain secrets.
   *
   * @throws UsageError if git is not installed
   */
  static async open(folder: string): Promise<History> {
    const history = new History(folder)
    const ask = (...args: string[]) =>
      history.#git(args).catch((error: unknown) => {
        if (error instanceof UsageError) throw error
        return null
      })
    // git ignores a .git that an interrupted run left incomplete, and would use the enclosing repository
    const isUsable = existsSync(join(folder, '.git'))
      ? (await ask('rev-parse', '--show-prefix'))?.trim() === ''
      : Boolean(await ask('ls-files'))
    if (isUsable) return history
    await history.#git(['init', '--quiet'])
    if ((await history.#git(['rev-parse', '--show-prefix'])).trim() !== '')
      throw new DeviceError(`${join(folder, '.git')} is damaged. Repair or remove it`)
    return history
  }

  /**
   * Commits the given files that differ from the last commit, and nothing else. This includes changes that an
   * earlier run failed to commit.
   *
   * @returns the abbreviated commit hash, or null if nothing changed
   */
  async commit(files: Iterable<string>): Promise<string | null> {
    const present = new Set([...files].filter((file) => existsSync(join(this.#folder, file))))
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#commit(present)
      } catch (error) {
        if (attempt === ATTEMPTS || !(error instanceof DeviceError) || !CONCURRENT.test(error.message))
          throw error
        await sleep(attempt * RETRY_MS)
      }
    }
  }

  async #commit(present: ReadonlySet<string>): Promise<string | null> {
    await this.#git(['update-index', '--add', '-z', '--stdin'], present)
    const staged = await this.#git(['diff', '--cached', '--name-only', '--no-renames', '--relative', '-z'])
    const changed = staged.split('\0').filter((file) => present.has(file))
    if (changed.length === 0) return null
    const idents = ['GIT_AUTHOR_IDENT', 'GIT_COMMITTER_IDENT'].map((name) => this.#git(['var', name]))
    const identity = await Promise.all(idents).then(
      () => [],
      () => IDENTITY,
    )
    const paths = ['--pathspec-from-file=-', '--pathspec-file-nul']
    await this.#git([...identity, 'commit', '--quiet', '--message', messageFor(changed), ...paths], changed)
    return (await this.#git(['rev-parse', '--short', 'HEAD'])).trim()
  }

  /** Runs git and resolves to its output. `files` are written to its stdin. */
  #git(args: readonly string[], files: Iterable<string> = []): Promise<string> {
    const env = Object.fromEntries(
      Object.entries(environmentWithout([])).filter(([name]) => !ELSEWHERE.test(name)),
    )
    const options = {
      cwd: this.#folder,
      env: { ...env, LANGUAGE: 'en' },
      maxBuffer: Number.POSITIVE_INFINITY,
    }
    return new Promise((resolve, reject) => {
      const child = execFile('git', ['--literal-pathspecs', ...args], options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout)
        else if (error.code === 'ENOENT')
          reject(new UsageError('--git needs the program git, which was not found'))
        else
          reject(
            new DeviceError(
              `git failed in ${this.#folder}: ${stderr.trim() || stdout.trim().slice(-500) || `its status is ${error.code}`}`,
            ),
          )
      })
      // Ignore write errors: if git exits early, its own error is reported
      child.stdin?.on('error', () => {}).end([...files].map((file) => `${file}\0`).join(''))
    })
  }
}

function messageFor(files: readonly string[]): string {
  if (files.length <= 3) return `Back up ${files.join(', ')}`
  const more = files.length > MOST_NAMED ? [`and ${files.length - MOST_NAMED} more`] : []
  return [`Back up ${files.length} devices`, '', ...files.slice(0, MOST_NAMED), ...more].join('\n')
}
