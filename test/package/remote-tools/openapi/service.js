// Starts a service with every kind of method behind a gateway, generates a client from /openapi.json, and runs client.ts.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { Context, Daemon, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import openapiTS, { astToString } from 'openapi-typescript'
import { z } from 'zod'

const Item = z.object({ name: z.string(), price: z.number() }).meta({ id: 'Item' })
const Code = z.string().meta({ id: 'Code' })
const Tree = z.object({
  name: z.string(),
  get children() {
    return z.array(Tree)
  },
})
const Booking = z.object({ at: z.date(), seats: z.bigint(), note: z.string() })

const shop = {
  owner: 'Ada',
  ping: () => 'pong',
  add: (a, b = 10) => a + b,
  sum: (...numbers) => numbers.reduce((all, each) => all + each, 0),
  join: (separator, ...words) => words.map((each) => each.toUpperCase()).join(separator),
  search: (text, limit, tag) => ({ text, limit, tag }),
  find: (code) => typeof code,
  save: (item) => [item],
  prune: (trees) => trees.flatMap((each) => each.children),
  book: (at, seats) => ({ at: new Date(at.getTime() + 1000), seats: seats + 1n, note: 'booked' }),
  move: (booking) => booking.at.getUTCFullYear(),
  store: (name, bytes) => `${bytes.length} bytes as ${name}`,
  *count(to) {
    for (let each = 1; each <= to; each++) yield each
  },
  fail: () => Promise.reject(Object.assign(new Error('sold out'), { code: 1001 })),
}
const safe = (args, result) => ({ idempotent: true, schema: { args, result } })
const methods = {
  owner: {},
  sum: { idempotent: true },
  join: safe([z.string(), z.string()], z.string()),
  search: safe([z.string(), z.number().default(10), z.string().optional()]),
  find: safe([Code]),
  save: { schema: { args: [Item], result: z.array(Item) } },
  prune: { schema: { args: [z.array(Tree)], result: z.array(Tree) } },
  book: safe([z.date(), z.bigint()], Booking),
  move: { schema: { args: [z.union([Booking, z.null()])], result: z.number() } },
  store: { attachments: ['bytes', null], schema: { args: [z.string(), z.instanceof(Uint8Array)] } },
}

const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver: names.address })
daemon.provide('shop', shop, { methods })
await daemon.registered
const context = new Context({ nameserver: names.address, timeout: 60_000 })
const gateway = await HttpGateway.start({ context, timeout: 60_000 })
const node = (...args) => promisify(execFile)(process.execPath, args)
try {
  const document = await (await fetch(`${gateway.url}openapi.json`)).text()
  writeFileSync('openapi/api.ts', astToString(await openapiTS(document)))
  await node('node_modules/typescript/bin/tsc', '-p', 'openapi')
  console.log((await node('openapi/dist/client.js', gateway.url)).stdout)
} finally {
  for (const each of [gateway, context, daemon, names]) await each.close()
}
