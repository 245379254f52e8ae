import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { DeviceError } from '../target/errors.ts'
import { environmentWithout } from '../transport/environment.ts'
import { UsageError } from './ending.ts'

/** Variables that would lead git to another repository, as in its hooks. */
const ELSEWHERE = /^GIT_(DIR|WORK_TREE|INDEX_FILE|COMMON_DIR|OBJECT_DIRECTORY)$/
/** For machines where git knows no user. */
const IDENTITY = ['-c', 'user.name=czmq-device', '-c', 'user.email=czmq-device@localhost']
const MOST_NAMED = 100
/** Another backup holds a lock of the repository, or has just committed the same files. */
const CONCURRENT = /\.lock\b|cannot lock ref|nothing (added )?to commit|no changes added to commit/
const [ATTEMPTS, RETRY_MS] = [6, 100]

/** The history of a folder of backups, kept by the system's git. */
export class History {
  readonly #folder: string

  private constructor(folder: string) {
    this.#folder = folder
  }

  /**
   * Creates a repository in the folder. One above it is used only if it already has files of the folder: it may be published, and
   * configurations have secrets.
   *
   * @throws UsageError if there is no git
   */
  static async open(folder: string): Promise<History> {
    const history = new History(folder)
    const ask = (...args: string[]) =>
      history.#git(args).catch((error: unknown) => {
        if (error instanceof UsageError) throw error
        return null
      })
    // git passes over a .git that an interrupted run has left incomplete, and would use the repository above it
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
   * Commits those of these files that differ from the last commit, and nothing else. That includes what an earlier run could not commit.
   *
   * @returns the short name of the commit; null if nothing differs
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

  /** @param files are written to its input */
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
      // If git has ended early, its own error says why
      child.stdin?.on('error', () => {}).end([...files].map((file) => `${file}\0`).join(''))
    })
  }
}

function messageFor(files: readonly string[]): string {
  if (files.length <= 3) return `Back up ${files.join(', ')}`
  const more = files.length > MOST_NAMED ? [`and ${files.length - MOST_NAMED} more`] : []
  return [`Back up ${files.length} devices`, '', ...files.slice(0, MOST_NAMED), ...more].join('\n')
}
