import { tracingChannel } from 'node:diagnostics_channel'
import { HttpGateway } from '../../src/http.ts'
import { type CallOptions, type Context, call, oneway } from '../../src/index.ts'
import { PyroClient, PyroGateway } from '../../src/pyro.ts'
import type { Cell } from './cell.ts'
import { createHttpProxy } from './http-proxy.ts'
import { INTERFACE, type Service } from './service.ts'

export type Gateway = 'HTTP' | 'Pyro'

export interface Closable {
  close(): unknown
}

/** The client through which a cell calls its service. */
export interface Client extends Closable {
  readonly gateway?: Closable
  /** Returns a proxy of the service with these options. */
  bind(options: CallOptions, mode: 'one-way' | 'two-way'): Service
}

/** How a call reaches the service: directly, with encryption, or through a gateway. */
export interface Way {
  readonly gateway?: Gateway
  readonly isSecure?: true
  /** @param address - The daemon's address, unless the context must ask its nameserver. */
  connect(context: Context, cell: Cell, address: string | undefined): Promise<Client>
}

function bindTo(proxy: object): Client['bind'] {
  return (options, mode) => {
    const bound = call(proxy, options)
    return (mode === 'one-way' ? oneway(bound) : bound) as Service
  }
}

const connect: Way['connect'] = async (context, _, address) => ({
  bind: bindTo(address ? context.connect(address, INTERFACE) : await context.locate(INTERFACE)),
  close: () => context.close(),
})

export const WAYS: Readonly<Record<string, Way>> = {
  'without encryption': { connect },
  'with CURVE': { isSecure: true, connect },
  'with tracing': {
    async connect(...args) {
      const client = await connect(...args)
      const channels = ['call', 'serve'].map((name) => tracingChannel(`czmq:remote:${name}`).start)
      const listener = (): void => undefined
      for (const each of channels) each.subscribe(listener)
      const close = (): unknown => {
        for (const each of channels) each.unsubscribe(listener)
        return client.close()
      }
      return { ...client, close }
    },
  },
  'through the HTTP gateway': {
    gateway: 'HTTP',
    async connect(context, { timeout }) {
      const gateway = await HttpGateway.start({ context, timeout, grace: 1, insecure: true })
      const bind: Client['bind'] = (options, mode) =>
        createHttpProxy(gateway.url, options, mode === 'one-way' ? { 'x-czmq-options': 'oneway' } : {})
      return { gateway, bind, close: () => undefined }
    },
  },
  'through the Pyro gateway': {
    gateway: 'Pyro',
    async connect(context) {
      const gateway = await PyroGateway.start({ context, host: '127.0.0.1', grace: 1, insecure: true })
      const pyro = new PyroClient({ timeout: 90_000, connectTimeout: 60_000 })
      return { gateway, bind: bindTo(pyro.proxy(gateway.uri(INTERFACE))), close: () => pyro.close() }
    },
  },
}
