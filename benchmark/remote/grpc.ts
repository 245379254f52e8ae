import { once } from 'node:events'
import { join } from 'node:path'
import type { Duplex, Readable, Writable } from 'node:stream'
import { type Client, type Contestant, load } from './contestant.ts'
import { tls } from './tls.ts'

interface NumberMessage {
  value: number
}
type Callback = (error: Error | null, reply: NumberMessage) => void
interface Stub {
  Add(pair: { a: number; b: number }, callback: Callback): void
  Size(data: { content: Uint8Array }, callback: Callback): void
  Count(to: NumberMessage): Readable
  Fire(callback: Callback): Writable
  close(): void
}
type StubClass = (new (
  address: string,
  credentials: unknown,
  options: object,
) => Stub) & {
  service: unknown
}
interface Call<Request> {
  request: Request
}
interface GrpcServer {
  addService(service: unknown, methods: object): void
  bindAsync(address: string, credentials: unknown, bound: (error: Error | null, port: number) => void): void
}
interface Grpc {
  Server: new (options: object) => GrpcServer
  ServerCredentials: { createInsecure(): unknown; createSsl(roots: null, pairs: object[]): unknown }
  credentials: { createInsecure(): unknown; createSsl(roots: Buffer): unknown }
  loadPackageDefinition(definition: unknown): { Bench: StubClass }
}

const grpc = await load<Grpc & { default?: Grpc }>('@grpc/grpc-js').then((found) => found.default ?? found)
const { loadSync } = await load<{ loadSync(path: string): unknown }>('@grpc/proto-loader')
const { Bench } = grpc.loadPackageDefinition(loadSync(join(import.meta.dirname, 'bench.proto')))
// Disable channelz, whose debugging statistics slow down each call
const options = {
  'grpc.enable_channelz': 0,
  // Without this, the clients of a process would share one connection
  'grpc.use_local_subchannel_pool': 1,
  'grpc.max_receive_message_length': -1,
  'grpc.max_send_message_length': -1,
}

const methods = {
  Add: ({ request: { a, b } }: Call<{ a: number; b: number }>, reply: Callback) =>
    reply(null, { value: a + b }),
  Size: ({ request }: Call<{ content: Uint8Array }>, reply: Callback) =>
    reply(null, { value: request.content.length }),
  async Count(call: Duplex & Call<NumberMessage>) {
    for (let each = 0; each < call.request.value; each++)
      if (!call.write({ value: each })) await once(call, 'drain')
    call.end()
  },
  Fire(call: Readable, reply: Callback) {
    let fires = 0
    call.on('data', () => fires++)
    call.on('end', () => reply(null, { value: fires }))
  },
}

function promisifyCall(ask: (callback: Callback) => void): Promise<number> {
  return new Promise((resolve, reject) =>
    ask((error, reply) => (error ? reject(error) : resolve(reply.value))),
  )
}

const credentials = {
  client: tls ? grpc.credentials.createSsl(tls.cert) : grpc.credentials.createInsecure(),
  server: tls
    ? grpc.ServerCredentials.createSsl(null, [{ private_key: tls.key, cert_chain: tls.cert }])
    : grpc.ServerCredentials.createInsecure(),
}

const createStub = (address: string): Stub =>
  new Bench(address, credentials.client, { ...options, 'grpc.ssl_target_name_override': 'localhost' })

class GrpcClient implements Client {
  readonly #stub: Stub
  readonly #address: string
  #others: Stub[] = []

  constructor(address: string) {
    this.#address = address
    this.#stub = createStub(address)
  }

  add(a: number, b: number): Promise<number> {
    return promisifyCall((callback) => this.#stub.Add({ a, b }, callback))
  }

  /** gRPC has no one-way calls. The closest equivalent is a client stream of many messages. */
  oneway(count: number): Promise<number> {
    return promisifyCall((callback) => void this.#fire(this.#stub.Fire(callback), count))
  }

  async #fire(call: Writable, count: number): Promise<void> {
    for (let each = 1; each <= count; each++) if (!call.write({ value: each })) await once(call, 'drain')
    call.end()
  }

  async stream(count: number): Promise<number> {
    let seen = 0
    for await (const _ of this.#stub.Count({ value: count })) seen++
    return seen
  }

  size(bytes: Uint8Array): Promise<number> {
    return promisifyCall((callback) => this.#stub.Size({ content: bytes }, callback))
  }

  adders(count: number): ((a: number, b: number) => Promise<number>)[] {
    this.#others = Array.from({ length: count }, () => createStub(this.#address))
    return this.#others.map(
      (stub) => (a: number, b: number) => promisifyCall((done) => stub.Add({ a, b }, done)),
    )
  }

  close(): void {
    for (const each of [this.#stub, ...this.#others]) each.close()
  }
}

/** @grpc/grpc-js. All stubs share one channel. */
export const contestant: Contestant = {
  async serve(address) {
    const server = new grpc.Server(options)
    server.addService(Bench.service, methods)
    const local = address.startsWith('ipc://')
      ? `unix://${address.slice(6)}`
      : address.replace('tcp://', '').replace('*', '0')
    const port = await new Promise<number>((resolve, reject) =>
      server.bindAsync(local, credentials.server, (error, at) => (error ? reject(error) : resolve(at))),
    )
    return local.replace(/:0$/, `:${port}`)
  },
  connect: async (address) => new GrpcClient(address),
}
