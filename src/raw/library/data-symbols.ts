import { koffi } from './koffi.ts'
import { library } from './library.ts'

/** Variables of libczmq. */
export interface DataSymbols {
  /** C: `volatile int zsys_interrupted`. A non-zero value makes `zpoller_wait` and `zloop_start` return. */
  zsys_interrupted: number
  /**
   * C: `volatile int zctx_interrupted`. This is the old name of `zsys_interrupted`, but a separate variable.
   */
  zctx_interrupted: number
}

export const dataSymbols = ['zsys_interrupted', 'zctx_interrupted'] as const

/** Returns a property descriptor that reads or writes the C variable on every access. */
export function dataProperty(name: keyof DataSymbols): PropertyDescriptor {
  let cachedAddress: bigint | null = null
  const address = () => {
    cachedAddress ??= library().address(name)
    return cachedAddress
  }
  return {
    enumerable: true,
    get: () => koffi.decode(address(), 'int') as number,
    set: (value: number) => koffi.encode(address(), 'int', value),
  }
}
