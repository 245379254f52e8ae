import { Writable } from 'node:stream'
import { writeFully } from '../raw/threads/actor-link.ts'

/**
 * Makes this worker write to stdout and stderr itself. Node would pass the output to the parent's event loop,
 * which may be blocked.
 */
export function writeOutputDirectly(): void {
  redirect(process.stdout, 1)
  redirect(process.stderr, 2)
}

function redirect(stream: NodeJS.WriteStream, descriptor: number): void {
  const direct = new Writable({
    write(chunk: Buffer, _encoding, done) {
      writeFully(descriptor, chunk)
      done()
    },
  })
  stream.write = (...args: unknown[]) => {
    Reflect.apply(direct.write, direct, args)
    return true
  }
}
