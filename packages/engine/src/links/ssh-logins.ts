// Limits concurrent ssh logins. By default, sshd drops connections while ten others are logging in
// (MaxStartups), and all hosts may share one jump host.

import { setTimeout as delay } from 'node:timers/promises'
import { connect, type SshConnection, type SshTarget } from './ssh.ts'
import { DROPPED_BEFORE_LOGIN } from './ssh-problem.ts'

const MAX_CONCURRENT_LOGINS = 8
/** The average delay before each retry. Retries are needed because other users may also be logging in. */
const RETRY_DELAYS_MS = [300, 1000, 3000]

export class LoginLimiter {
  #activeCount = 0
  readonly #waiting: (() => void)[] = []

  /**
   * Connects to a host. Waits first if `MAX_CONCURRENT_LOGINS` logins are already in progress.
   *
   * @throws Error that quotes ssh's output and suggests a fix
   */
  async connect(target: SshTarget): Promise<SshConnection> {
    if (this.#activeCount === MAX_CONCURRENT_LOGINS)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#activeCount++
    try {
      return await connectWithRetries(target)
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#activeCount--
      else next()
    }
  }
}

async function connectWithRetries(target: SshTarget): Promise<SshConnection> {
  for (const pause of RETRY_DELAYS_MS) {
    try {
      return await connect(target)
    } catch (error) {
      if (
        !DROPPED_BEFORE_LOGIN.test((error as Error).message) ||
        /open failed|permission denied|host key/i.test((error as Error).message)
      )
        throw error
      await delay(pause * (0.5 + Math.random()))
    }
  }
  return connect(target)
}
