/** The parts of the npm package ssh2 that the tests use. The package ships no types. */
declare module 'ssh2' {
  import type { EventEmitter } from 'node:events'
  import type { Socket } from 'node:net'
  import type { Duplex } from 'node:stream'

  export interface Attempt {
    method: string
    username: string
    password?: string
    accept(): void
    reject(methods?: string[]): void
    prompt(questions: { prompt: string; echo: boolean }[], then: (answers?: string[]) => void): void
  }
  export interface Channel extends Duplex {
    readonly stderr: Duplex
    exit(status: number): void
    eof(): void
  }
  class Server {
    constructor(options: { hostKeys: string[]; banner?: string }, client: (connection: EventEmitter) => void)
    injectSocket(socket: Socket): void
  }
  const ssh2: { Server: typeof Server }
  // biome-ignore lint/style/noDefaultExport: it is what the package has
  export default ssh2
}
