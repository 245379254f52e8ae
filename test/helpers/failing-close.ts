import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'

/**
 * Runs `action`. If it opens `path`, closing that file fails with `ENOSPC`, as on a full NFS share. The
 * descriptor is freed anyway. This covers `closeSync` and `FileHandle.close`.
 */
export async function whileClosesFail<T>(path: string, action: () => Promise<T>): Promise<T> {
  const [{ openSync, closeSync }, { open }] = [fs, fs.promises]
  const descriptors = new Set<number>()
  const fail = (): never => {
    throw Object.assign(new Error('ENOSPC: no space left on device, close'), { code: 'ENOSPC' })
  }
  const mocks = [
    mock.method(fs, 'openSync', (...args: Parameters<typeof openSync>) => {
      const descriptor = openSync(...args)
      if (args[0] === path) descriptors.add(descriptor)
      return descriptor
    }),
    mock.method(fs, 'closeSync', (descriptor: number) => {
      closeSync(descriptor)
      if (descriptors.delete(descriptor)) fail()
    }),
    mock.method(fs.promises, 'open', async (...args: Parameters<typeof open>) => {
      const handle = await open(...args)
      const close = handle.close.bind(handle)
      if (args[0] === path) handle.close = () => close().then(fail)
      return handle
    }),
  ]
  syncBuiltinESMExports()
  try {
    return await action()
  } finally {
    for (const each of mocks) each.mock.restore()
    syncBuiltinESMExports()
  }
}
