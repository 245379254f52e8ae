// The rows of middle-sized frames, by their titles.

import { pipeline, type Row, WITH_CURVE } from './programs.ts'

const SIZES_KIB = [2, 8, 32, 64, 256]
const STEP_KIB = 8192
const OVER_IPC = { address: () => `ipc://@czmq-benchmark-${process.pid}` }
const CONNECTIONS = {
  tcp: {},
  'tcp, CURVE': WITH_CURVE,
  ipc: OVER_IPC,
  'ipc, CURVE': { ...WITH_CURVE, ...OVER_IPC },
}

/** Each size over each kind of connection. */
export const SIZES: Readonly<Record<string, Row>> = Object.fromEntries(
  Object.entries(CONNECTIONS).flatMap(([name, options]) =>
    SIZES_KIB.map((size) => {
      const data = Buffer.alloc(size * 1024, 1)
      return [`${name}, ${size} KiB`, pipeline(STEP_KIB / size, () => data, options)]
    }),
  ),
)
