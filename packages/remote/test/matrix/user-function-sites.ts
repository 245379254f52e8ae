// The functions that a user hands to a daemon, for user-functions.test.ts.

import {
  type Context,
  callLog,
  current,
  type DaemonOptions,
  type Hook,
  oneway,
  type ProvideOptions,
  ping,
  type Remote,
  registerType,
  type Schema,
  TokenAuthenticator,
  unregisterType,
} from '../../src/index.ts'
import { collect } from '../helpers/serve.ts'

/** Stands for the body of a user's function, which slips for the first client. */
export interface Slip {
  /** Slips if the first client is being served, and otherwise returns `right`. */
  now<T>(right?: T): T
  /** Returns a function like `now`, which keeps the current choice. It is for functions that run later. */
  bind(): <T>(right?: T) => T
}

export interface Service {
  run(value?: unknown): unknown
}

type ServiceClass = new () => Service

/** How a service uses the function, and how a client makes it run. */
export interface Setup {
  /** The body of the service's method. */
  run?(value: unknown): unknown
  /** Returns the class to provide instead. */
  extend?(Base: ServiceClass): ServiceClass
  provide?: ProvideOptions<Service>
  daemon?: Partial<DaemonOptions>
  hook?: Hook
  /** Replaces the client's `run(1)`. */
  use?(proxy: Remote<Service>, com: Context): Promise<unknown>
  close?(): void
  /** Whether `daemon.close()` may reject with the function's error. */
  isDisposer?: boolean
}

type Site = ((slip: Slip) => Setup) & { isSynchronous?: true }

const ADA = { name: 'ada', roles: [] }

/** Marks a function that cannot be `async`: its result is needed at once, or it is a listener. */
function synchronous(site: Site): Site {
  return Object.assign(site, { isSynchronous: true as const })
}

function fail(): never {
  throw new Error('the method has failed')
}

function schemaOf(slip: Slip): Schema<unknown> {
  return { '~standard': { version: 1, vendor: 'the tests', validate: (value) => slip.now({ value }) } }
}

async function readStream(proxy: Remote<Service>): Promise<unknown[]> {
  return collect((await proxy.run()) as AsyncIterable<unknown>)
}

async function leaveStream(proxy: Remote<Service>): Promise<void> {
  for await (const _ of (await proxy.run()) as AsyncIterable<unknown>) break
}

function endless(overrides: object): AsyncIterable<number> {
  const iterator = { next: async () => ({ value: 1, done: false }), ...overrides }
  return Object.assign(iterator, { [Symbol.asyncIterator]: () => iterator })
}

function instanceSites(instance: 'single' | 'session' | 'percall'): [string, Site][] {
  const create: Site = (slip) => ({ provide: { instance, create: (Class) => slip.now(new Class()) } })
  const construct = synchronous((slip) => ({
    provide: { instance },
    extend: (Base) =>
      class extends Base {
        readonly field = slip.now()
      },
  }))
  const dispose = (key: symbol): Site => {
    return (slip) => ({
      isDisposer: true,
      provide: { instance, create: (Class) => Object.assign(new Class(), { [key]: slip.bind() }) },
    })
  }
  return [
    [`create (${instance})`, create],
    [`a constructor (${instance})`, construct],
    [`Symbol.dispose (${instance})`, dispose(Symbol.dispose)],
    [`Symbol.asyncDispose (${instance})`, dispose(Symbol.asyncDispose)],
  ]
}

function resourceSite(key: string | symbol): Site {
  return (slip) => ({ run: () => void current().track({ [key]: slip.bind() } as unknown as Disposable) })
}

function codecSite(direction: 'encode' | 'decode'): Site {
  return synchronous((slip) => {
    class Point {}
    const codec = { name: 'com.foo.point', class: Point, encode: () => 1, decode: () => new Point() }
    const right = codec[direction]
    unregisterType(codec.name)
    registerType({ ...codec, [direction]: () => slip.now(right()) })
    const close = (): void => void unregisterType(codec.name)
    return direction === 'encode'
      ? { close, run: () => new Point() }
      : { close, use: async (proxy) => proxy.run(new Point()) }
  })
}

export const SITES: Record<string, Site> = {
  'a method': (slip) => ({ run: () => slip.now() }),
  'a one-way method': (slip) => ({
    run: () => slip.now(),
    use: async (proxy) => {
      await ping(proxy)
      oneway(proxy).run()
      await ping(proxy)
    },
  }),
  ...Object.fromEntries((['single', 'session', 'percall'] as const).flatMap(instanceSites)),
  "a resource's close": resourceSite('close'),
  "a resource's Symbol.dispose": resourceSite(Symbol.dispose),
  "a resource's Symbol.asyncDispose": resourceSite(Symbol.asyncDispose),

  'a hook before the call': (slip) => ({
    hook: async (_, next) => {
      await slip.now()
      return next()
    },
  }),
  'a hook after the call': (slip) => ({ hook: async (_, next) => slip.now(await next()) }),
  "callLog's function": (slip) => ({ hook: callLog(() => slip.now()) }),
  "callLog's function for a failed stream": (slip) => ({
    hook: callLog(({ error }) => error && slip.now()),
    run: () => endless({ next: async () => fail() }),
    use: (proxy) => readStream(proxy).catch(() => undefined),
  }),
  onError: (slip) => ({
    provide: { methods: { run: { onError: () => slip.now() } } },
    run: fail,
    use: async (proxy) => proxy.run().catch(() => undefined),
  }),

  handshake: (slip) => ({ daemon: { handshake: () => slip.now() } }),
  validate: (slip) => ({ daemon: { authentication: { cache: 0, validate: () => slip.now(ADA) } } }),
  verify: (slip) => {
    const people = new TokenAuthenticator({ verify: () => slip.now(ADA) })
    return { run: () => people.authenticate('ada', 'lovelace') }
  },
  "an argument's schema": (slip) => ({
    provide: { methods: { run: { schema: { args: [schemaOf(slip)] } } } },
  }),
  "a result's schema": (slip) => ({ provide: { methods: { run: { schema: { result: schemaOf(slip) } } } } }),
  "a type's encode": codecSite('encode'),
  "a type's decode": codecSite('decode'),
  "a result's getter": synchronous((slip) => ({
    run: () => Object.defineProperty({}, 'total', { enumerable: true, get: () => slip.now(1) }),
  })),

  "a stream's next": (slip) => ({
    run: () => endless({ next: () => slip.now({ done: true }) }),
    use: readStream,
  }),
  "a stream's return": (slip) => ({
    run: () => {
      const later = slip.bind()
      return endless({ return: () => later({ done: true }) })
    },
    use: leaveStream,
  }),
}
