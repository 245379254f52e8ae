import type { NameRecord } from '../../src/index.ts'

/** Creates a record with a lease of one minute. */
export function record(service: string, options: Partial<NameRecord> = {}): NameRecord {
  return {
    service,
    address: ['tcp://127.0.0.1:1'],
    interfaces: ['com.foo.thing'],
    metadata: [],
    key: null,
    boot: 'boot',
    expires: Date.now() + 60_000,
    lease: 60_000,
    version: { epoch: 1, count: 0, origin: 'test' },
    ...options,
  }
}
