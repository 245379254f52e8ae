// Uses session engines and private engines until it is killed. Usage: client.ts NAMESERVER

import { Engines } from '../../src/index.ts'

const [, , nameserver = ''] = process.argv
for (const session of ['lab', undefined]) {
  const engines = await Engines.find({ nameserver, session, connectTimeout: 50_000 })
  await engines.at(0)?.set({ a: 5 })
}
console.log('ready')
