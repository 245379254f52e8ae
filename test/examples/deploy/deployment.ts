import assert from 'node:assert/strict'
import { chownSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../helpers/until.ts'
import { readText, write } from './files.ts'
import { ADDRESSES, Sandbox, type Site, type Unit } from './sandbox.ts'

/** The default of 5 s is too short on a busy machine. The services themselves keep the example's settings. */
const COMMAND_TIMEOUTS = { CZMQ_REMOTE_TIMEOUT: '60s', CZMQ_REMOTE_CONNECT_TIMEOUT: '60s' }

/** The running processes of a deployment. */
export class Deployment {
  /** All processes that were started, including those that have exited. */
  readonly started: { unit: Unit; sandbox: Sandbox }[] = []
  readonly #others: Sandbox[] = []
  readonly #site: Site
  readonly #units: Unit[]

  constructor(site: Site, units: Unit[]) {
    this.#site = site
    this.#units = units
    const hosts = units.flatMap(({ hostName, machine }) =>
      hostName ? `${ADDRESSES[machine]} ${hostName}\n` : [],
    )
    write(join(site.folder, 'hosts'), hosts.join(''), 0o644)
  }

  unitsOf(role: string): Unit[] {
    return this.#units.filter((each) => each.role === role)
  }

  /** Starts units at the same time, and waits until they are healthy. */
  async start(units: Unit[] = this.#units): Promise<void> {
    const started = units.map((unit) => ({ unit, sandbox: new Sandbox(this.#site, unit, unit.command) }))
    this.started.push(...started)
    for (const { sandbox } of started) await sandbox.until(() => / (?:is|are) at /.test(sandbox.stdout))
    for (const unit of units) if (unit.healthCheck) await this.#waitUntilHealthy(unit, unit.healthCheck)
  }

  /** Repeats a health check until it passes, as the platforms do. Rejects with its last failure. */
  async #waitUntilHealthy(unit: Unit, command: string[]): Promise<void> {
    let failure: unknown
    const isHealthy = async (): Promise<boolean> => {
      try {
        await this.run(unit, command).succeeded()
        return true
      } catch (error) {
        failure = error
        return false
      }
    }
    await until(isHealthy, { interval: 500 }).catch(() => Promise.reject(failure))
  }

  sandboxOf(unit: Unit): Sandbox {
    return this.started.findLast((each) => each.unit === unit)?.sandbox ?? assert.fail('It was not started')
  }

  async stop(unit: Unit): Promise<void> {
    await this.sandboxOf(unit).stop('SIGTERM')
    await this.sandboxOf(unit).succeeded()
  }

  /** Runs another command with the user, variables and mounts of a unit. */
  run(unit: Unit, command: string[]): Sandbox {
    const environment = { ...COMMAND_TIMEOUTS, ...unit.environment }
    const sandbox = new Sandbox(this.#site, { ...unit, environment }, command)
    this.#others.push(sandbox)
    return sandbox
  }

  /** Runs a command on the second machine, with the secret key `/admin`. */
  runAsAdmin(...command: string[]): Sandbox {
    const [, unit = assert.fail('There is no second nameserver')] = this.unitsOf('names')
    const { folder } = this.#site
    const source = write(join(folder, 'admin_secret'), readText(folder, 'keys/secret/admin_secret'), 0o600)
    chownSync(source, unit.user, unit.user)
    return this.run({ ...unit, mounts: [...unit.mounts, { source, target: '/admin_secret' }] }, command)
  }

  async close(): Promise<void> {
    for (const each of [...this.#others, ...this.started.map(({ sandbox }) => sandbox)])
      await each.stop('SIGKILL')
  }
}
