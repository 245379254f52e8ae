// The module that the tests pass to `czmq-remote run`.
import { AccessDenied, type DaemonOptions, method, provides } from '../../../src/index.ts'

@provides('com.foo.stock', { version: '1.0' })
export class Stock {
  @method price(symbol: string, count: number = 1): number {
    return symbol.length * count
  }
}

@provides('com.foo.instance')
class Instance {
  readonly #name: string

  constructor(name: string) {
    this.#name = name
  }

  @method name(): string {
    return this.#name
  }
}

export const instance: Instance = new Instance('the one')

export const interfaces: Record<string, object> = {
  'com.foo.bytes': {
    size: (bytes: Uint8Array) => bytes.length,
    make: (size: number) => new Uint8Array(size).fill(65),
    parts: function* () {
      for (const each of ['one ', 'two']) yield Buffer.from(each)
    },
  },
}

export const daemonOptions: Partial<DaemonOptions> = {
  authentication: {
    policy: 'optional',
    validate: (token) => {
      if (token !== 'good') throw new AccessDenied('no')
      return { name: 'ada', roles: [] }
    },
  },
}
