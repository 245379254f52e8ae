import assert from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { until } from '../../../../test/helpers/until.ts'
import { execute } from '../../src/cli/execute.ts'

/** Generous timeouts, because the machine may be under load. */
const LONG_TIMEOUTS = { CZMQ_REMOTE_TIMEOUT: '90000', CZMQ_REMOTE_CONNECT_TIMEOUT: '30000' }

export interface CommandResult {
  code: number
  out: string
  err: string
}

/** A command that runs in this process. */
export class RunningCommand {
  readonly #stop = new AbortController()
  readonly ended: Promise<CommandResult>
  out = ''
  err = ''

  constructor(
    args: readonly string[],
    { env = {}, stdin = '', isTTY }: { env?: Record<string, string>; stdin?: string; isTTY?: true },
  ) {
    const [stdout, stderr] = [Object.assign(new PassThrough(), { isTTY }), new PassThrough()]
    stdout.on('data', (chunk) => {
      this.out += String(chunk)
    })
    stderr.on('data', (chunk) => {
      this.err += String(chunk)
    })
    const { signal } = this.#stop
    const streams = { stdin: Readable.from([Buffer.from(stdin)]), stdout, stderr }
    const settings = args[0] === 'config' ? env : { ...LONG_TIMEOUTS, ...env }
    const code = execute(args, { ...streams, env: settings, signal })
    this.ended = code.then((value) => ({ code: value, out: this.out, err: this.err }))
  }

  /** Waits for the first line of output, and returns the address after " at ". */
  async address(): Promise<string> {
    await until(() => this.out.includes('\n') || this.err !== '')
    return / at ([^\s:]+:\/\/[^\s,]*[^\s,:])/.exec(this.out)?.[1] ?? assert.fail(this.err)
  }

  async stop(): Promise<CommandResult> {
    this.#stop.abort(new Error('SIGTERM'))
    return this.ended
  }
}
