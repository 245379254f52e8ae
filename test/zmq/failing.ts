import { runCode } from '../helpers/child.ts'

/**
 * Returns the error of a call in a process in which a C function fails with EINVAL, as it can in other builds
 * of the library or when memory is short.
 *
 * @param name - The C function.
 * @param result - Its return value on failure.
 * @param call - An expression; it may use the namespaces and `socket`.
 */
export async function captureFailure(name: string, result: '-1' | 'null', call: string): Promise<string> {
  const { stdout } = await runCode(`
    import { zcert, zctx, zmq, zpoller, zsocket, zsys } from '$src/index.ts'
    import { C } from '$src/raw/index.ts'
    const socket = zsocket.new(zctx.new(), zmq.PULL)
    const context = C.zmq_ctx_new()
    C.zmq_ctx_get(context, -1)
    Object.defineProperty(C, '${name}', { value: () => { C.zmq_ctx_get(context, -1); return ${result} } })
    try { ${call} } catch (error) { console.log(error.name, error.code, error.syscall) }`)
  return stdout.trim()
}
