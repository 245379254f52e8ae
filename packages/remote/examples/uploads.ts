import { Readable } from 'node:stream'
import { Context, Daemon } from '@czmq/remote'

const service = {
  async store(name: string, upload: AsyncIterable<Buffer>) {
    let size = 0
    for await (const chunk of upload) size += chunk.length
    return `${name} has ${size} bytes`
  },
}
await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
daemon.provide('com.foo.files', service)

await using com = new Context()
const files = com.connect<typeof service>(daemon.address, 'com.foo.files')
async function* withProgress(): AsyncGenerator<Buffer> {
  // Open the source here, so that its errors fail the call
  const source = Readable.from(Buffer.from('hello')) // or createReadStream(path)
  for await (const chunk of source) {
    console.log(`sending ${chunk.length} bytes`)
    yield chunk
  }
}
console.log(await files.store('greeting', withProgress())) // greeting has 5 bytes
