import { Engines, python } from '@czmq/engine'

const hosts = process.argv.slice(2)
await using engines = await Engines.ssh(hosts, { language: 'python' })
const square = python<(value: number) => number>('lambda value: value ** 2')
console.log(await engines.map(square, [1, 2, 3], { retries: 1 }).toArray())
