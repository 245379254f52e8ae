// Runs tasks on the engine hosts: node squares.mjs CERTIFICATE

import { Engines } from '@czmq/engine'

const engines = await Engines.find({
  nameserver: process.env.CZMQ_REMOTE_NAMESERVER?.split(',') ?? [],
  certificate: process.argv[2],
  connectTimeout: 30_000,
})
console.log(await engines.map((value) => value ** 2, [1, 2, 3]).toArray())
await engines.close()
