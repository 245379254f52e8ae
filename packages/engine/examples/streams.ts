import { Engines } from '@czmq/engine'

function* powers(base: number): Generator<number> {
  for (let power = base; ; power *= base) yield power
}

await using engines = await Engines.start({ count: 2 })
const times = (a: number, b: number) => a * b
console.log(await engines.map(times, [1, 2, 3], { args: [10] }).toArray())

const pairs = [
  [2, 3],
  [40, 50],
]
console.log(await engines.starmap(times, pairs).toArray())

for await (const power of engines.stream(powers, 10)) {
  if (power > 1000) break
  console.log(power)
}
