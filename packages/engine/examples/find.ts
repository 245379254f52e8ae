import { Engines } from '@czmq/engine'

const [, , nameserver = ''] = process.argv
await using engines = await Engines.find({ nameserver, certificate: 'ada', tags: ['gpu'] })
console.log(await engines.map((value) => value ** 2, [1, 2, 3]).toArray())
