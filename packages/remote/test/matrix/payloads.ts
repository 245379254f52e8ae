import { batch, expose, release } from '../../src/index.ts'
import type { Caller } from './caller.ts'
import { SIZE } from './cell.ts'
import type { Service } from './service.ts'
import type { Gateway } from './ways.ts'

/** What a call carries. */
export interface Payload {
  /** Makes the call, and resolves to the size of its result. */
  call(service: Service, caller: Caller): unknown
  /** The kind of stream in the arguments. */
  readonly upload?: 'generator' | 'file'
  /** The kind of stream in the result. */
  readonly result?: 'generator' | 'file'
  /** Whether the call pauses before its method returns the stream. */
  readonly isLate?: true
  /** Whether the method reads its upload only after the pause. */
  readonly readsLate?: true
  readonly isOneway?: true
  readonly isBatch?: true
  readonly isNested?: true
  /** Whether the context has a hook that waits. Such a hook also turns pipelining off. */
  readonly hasHook?: true
  /** Whether the call that pauses is made on an object that was passed by reference. */
  readonly usesObject?: true
  /** Whether the call takes an argument from the ending. */
  readonly hasExtra?: true
  /** Whether the caller makes a further call after the pause. */
  readonly callsAgain?: true
  /** Whether the reply is too large to be kept for a reconnection. */
  readonly isLarge?: true
  /** The gateways that support this payload. */
  readonly gateways?: readonly Gateway[]
}

const BOTH: readonly Gateway[] = ['HTTP', 'Pyro']
const PYRO: readonly Gateway[] = ['Pyro']
const BYTES_PER_ITEM = 10_000

/** Returns the result of one call of a batch. */
async function fromBatch<T>(
  service: Service,
  index: number,
  record: (each: Service) => unknown[],
): Promise<T> {
  const results: unknown[] = await batch(service, record as never)
  return results[index] as T
}

export const PAYLOADS: Readonly<Record<string, Payload>> = {
  'a value': { gateways: BOTH, call: (service) => service.value() },
  'an attachment': {
    gateways: BOTH,
    isLarge: true,
    call: async (service) =>
      (await service.echo(Buffer.alloc(SIZE * BYTES_PER_ITEM))).length / BYTES_PER_ITEM,
  },

  'a generator as argument': {
    upload: 'generator',
    call: (service, caller) => service.put(caller.generator()),
  },
  'a generator as argument, read late': {
    upload: 'generator',
    readsLate: true,
    call: (service, caller) => service.putLater(caller.generator()),
  },
  'a file as argument': {
    upload: 'file',
    hasExtra: true,
    call: (service, caller) => service.put(caller.file(), caller.extra),
  },
  'a file as argument, with a hook': {
    upload: 'file',
    hasHook: true,
    hasExtra: true,
    call: (service, caller) => service.put(caller.file(), caller.extra),
  },

  'a generator as result': {
    gateways: BOTH,
    result: 'generator',
    call: (service, caller) => caller.read(service.items()),
  },
  'a stream from a plain method': {
    gateways: BOTH,
    result: 'generator',
    call: (service, caller) => caller.read(service.plainItems()),
  },
  'a stream of objects': {
    gateways: PYRO,
    result: 'generator',
    call: (service, caller) => caller.read(service.objects()),
  },
  'a file as result': {
    gateways: BOTH,
    result: 'file',
    call: (service, caller) => caller.read(service.file()),
  },
  'a file as result, returned late': {
    gateways: BOTH,
    result: 'file',
    isLate: true,
    call: (service, caller) => caller.read(service.fileLater()),
  },
  'a file inside a result': {
    result: 'file',
    call: async (service, caller) => caller.read((await service.wrappedFile()).body),
  },
  'streams in both directions': {
    upload: 'generator',
    result: 'generator',
    call: (service, caller) => caller.read(service.progress(caller.generator())),
  },

  'a callback': { gateways: PYRO, call: (service, caller) => service.callBack(caller.callback()) },
  'an object as argument': {
    gateways: PYRO,
    call: (service, caller) => service.useObject(expose({ get: caller.callback() })),
  },
  'an object as result': {
    gateways: PYRO,
    callsAgain: true,
    async call(service, caller) {
      const object = await service.openLater()
      try {
        return await caller.withOptions(object).get()
      } finally {
        release(object)
      }
    },
  },
  'a call of an object': {
    usesObject: true,
    gateways: PYRO,
    call: async (service, caller) => caller.withOptions(await service.open()).value(),
  },

  'a chain': { usesObject: true, gateways: PYRO, call: (service) => service.open().value() },
  'a chain of three calls': {
    usesObject: true,
    gateways: PYRO,
    call: (service) => service.open().open().value(),
  },
  'a chain, with a hook': { usesObject: true, hasHook: true, call: (service) => service.open().value() },
  'a chain with an upload': {
    usesObject: true,
    upload: 'file',
    call: (service, caller) => service.open().put(caller.file()),
  },
  'a chain with a stream as result': {
    gateways: PYRO,
    result: 'generator',
    call: (service, caller) => caller.read(service.open().items()),
  },

  'a batch of values': {
    gateways: PYRO,
    isBatch: true,
    call: (service) => fromBatch(service, 1, (each) => [each.quick(), each.value()]),
  },
  'a batch with an upload': {
    upload: 'file',
    isBatch: true,
    call: (service, caller) => fromBatch(service, 1, (each) => [each.quick(), each.put(caller.file())]),
  },
  'a batch with a file as result': {
    result: 'file',
    isBatch: true,
    isLate: true,
    call: async (service, caller) =>
      caller.read(await fromBatch(service, 0, (each) => [each.file(), each.wait()])),
  },

  'a one-way call': { gateways: BOTH, isOneway: true, call: (service) => service.value() },
  'a one-way call with an upload': {
    upload: 'file',
    isOneway: true,
    call: (service, caller) => service.put(caller.file()),
  },
  'a one-way call with a file as result': {
    gateways: BOTH,
    result: 'file',
    isOneway: true,
    isLate: true,
    call: (service) => service.fileLater(),
  },

  'a nested call': { gateways: BOTH, isNested: true, call: (service) => service.relay('value') },
  'a nested call with an upload': {
    upload: 'generator',
    isNested: true,
    call: (service, caller) => service.relay('put', caller.generator()),
  },
  'a nested call with a stream as result': {
    gateways: BOTH,
    result: 'generator',
    isNested: true,
    call: (service, caller) => caller.read(service.relay('items')),
  },
}
