import type { EventEmitter } from 'node:events'
import type { Duplex } from 'node:stream'
import { type Circumstances, DeviceError } from '../../target/errors.ts'

/** The parts of the npm package ssh2 that are used here. The package ships no types. */
export interface Ssh2Package {
  Client: new () => Client
  createAgent(path: string): Agent
  BaseAgent: new () => Agent
  utils: { parseKey(data: Buffer | string, passphrase?: string): Key | Key[] | Error }
}

export interface Client extends EventEmitter {
  /** See {@link dropReplayedInput}. */
  readonly _protocol?: { readonly paused?: boolean; readonly _pauseBuffer?: Buffer[] }
  connect(options: {
    sock: Duplex
    username: string
    readyTimeout: number
    algorithms: Readonly<Record<string, readonly string[] | Readonly<Record<string, readonly RegExp[]>>>>
    hostVerifier: (key: Buffer, verify: (isRight: boolean) => void) => void
    authHandler: (
      left: string[] | null,
      partial: boolean | null,
      next: (attempt: Attempt | false) => void,
    ) => void
  }): void
  shell(window: object, then: ChannelCallback): void
  exec(command: string, then: ChannelCallback): void
  subsys(name: string, then: ChannelCallback): void
  unforwardIn(address: string, port: number, then: () => void): void
  end(): void
  destroy(): void
}

/** The channel of a session. Reading it yields stdout. */
export interface SessionChannel extends Duplex {
  readonly stderr: Duplex
  readonly outgoing: { readonly state: 'open' | 'eof' | 'closing' | 'closed' }
}

/** Called with the channel of a session. */
export type ChannelCallback = (error: Error | undefined, channel: SessionChannel) => void

export interface Key {
  getPublicSSH(): Buffer
  isPrivateKey(): boolean
}

type Callback<T> = (error: Error | null | undefined, result?: T) => void

export interface Agent {
  getIdentities(then: Callback<Key[]>): void
  sign(key: Key, data: Buffer, options: object, then: Callback<Buffer>): void
}

/** An authentication attempt. */
export type Attempt = { username: string } & (
  | { type: 'none' }
  | { type: 'password'; password: string }
  | { type: 'publickey'; key: Key }
  | { type: 'agent'; agent: Agent }
  | {
      type: 'keyboard-interactive'
      prompt: (...about: [string, string, string, { prompt: string }[], (answers: string[]) => void]) => void
    }
)

/** Loads the package on first use. It is optional, so the user must install it. */
export async function loadSsh2(about: Circumstances): Promise<Ssh2Package> {
  // A literal name in import() would make compilers try to resolve it
  const name: string = 'ssh2'
  try {
    const loaded: { default: Ssh2Package } = await import(/* webpackIgnore: true */ name)
    return loaded.default
  } catch (cause) {
    throw new DeviceError("transport 'ssh2' needs the package ssh2. Run npm install ssh2", {
      ...about,
      cause,
    })
  }
}

/**
 * Call it after a host key was verified asynchronously. ssh2 2.1.0 parses the input that it has kept meanwhile, but
 * does not forget it. So it would parse it again at the first rekey, and lose the connection with "Bad packet length".
 */
export function dropReplayedInput({ _protocol: protocol }: Client): void {
  if (protocol?.paused === false) protocol._pauseBuffer?.splice(0)
}
