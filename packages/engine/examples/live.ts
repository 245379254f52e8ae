import { Engines, python } from '@czmq/engine'

const setup = python('def setup():\n  global math\n  import math')
await using pythons = await Engines.start({ language: 'python', count: 2, setup })
for (const [index, engine] of [...pythons].entries()) await engine.set({ a: 3 * (index + 1), b: 4 })

for (const result of await pythons.each.evaluate<number>('math.hypot(a, b)')) {
  if (result.status === 'rejected') throw result.reason
  console.log(result.value)
}

const [first] = pythons
if (first) console.log(await first.ns.math.sqrt(16), await first.names())
