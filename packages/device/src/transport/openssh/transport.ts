import { writeFile } from 'node:fs/promises'
import { type Circumstances, DeviceError } from '../../target/errors.ts'
import type { Secret } from '../../target/secret.ts'
import type { Address } from '../../target/url.ts'
import type { Request } from '../channel.ts'
import type { Jump } from '../passage.ts'
import { type SshOptions, sshConfig } from '../ssh-config.ts'
import { hasSpoken } from '../ssh-failures.ts'
import type { SshAnswer } from '../ssh-questions.ts'
import { answerQuestions } from './askpass.ts'
import { SshProcess } from './ssh-process.ts'

export interface OpenSshTarget extends SshOptions {
  address: Address
  /** Answers what ssh asks. If it throws a `DeviceError`, that ends the session. */
  answer: SshAnswer
  /** They are kept from the environment of ssh. */
  secrets: readonly Secret[]
  about: Circumstances
  /** The last host on the way to this one. */
  jump: Jump | null
  /** What runs instead of a terminal. */
  request?: Request
}

/**
 * OpenSSH's client. The terminal is at the far end.
 *
 * @param socket makes it a connection without a terminal, which other clients use through this socket
 */
export function openSsh(target: OpenSshTarget, socket?: string): SshProcess {
  const { address, about, answer, jump, secrets, connectTimeout, request } = target
  const ask = async (question: string): Promise<string> => {
    ssh.progress()
    try {
      // A jump host that only ssh's configuration names asks before this host has said anything
      return await answer(question, hasSpoken(ssh.log))
    } catch (error) {
      const failure = error instanceof DeviceError ? error : new DeviceError(String(error))
      ssh.fail(Object.assign(failure, about, { hop: failure.hop ?? about.hop }))
      throw failure
    }
  }
  const ssh = new SshProcess({
    jump,
    secrets,
    connectTimeout,
    about,
    legacy: target.legacy,
    prepare: async (config, through) => {
      await writeFile(config, await sshConfig(target, { through, socket, isBulk: request !== undefined }), {
        mode: 0o600,
      })
      const { environment, stop } = await answerQuestions(ask)
      const session = socket === undefined ? sessionOptions(request) : ['-N']
      const args = [...session, '-F', config, '--', address.host, ...(request ? [request.text] : [])]
      return { args, environment, stop, ...(request && { input: request.greeting }) }
    },
  })
  return ssh
}

function sessionOptions(request: Request | undefined): string[] {
  if (request === undefined) return ['-tt', '-e', 'none']
  return ['-Tax', '-e', 'none', ...(request.kind === 'subsystem' ? ['-s'] : [])]
}

interface TunnelTarget extends Pick<OpenSshTarget, 'secrets' | 'about' | 'connectTimeout'> {
  host: string
  port: number
  jump: Jump
}

/** A connection that begins at a jump host. */
export function tunnel({ host, port, ...options }: TunnelTarget): SshProcess {
  const prepare = async (_: string, through = '') => ({
    args: ['-F', through, '-W', `[${host}]:${port}`, '--', 'jump'],
  })
  return new SshProcess({ ...options, prepare })
}
