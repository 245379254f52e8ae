import { Engines, python, Table } from '@czmq/engine'

const sales = Table.from([
  { city: 'Oslo', price: 3.5 },
  { city: 'Rome', price: 2 },
  { city: 'Oslo', price: 4.5 },
])
const means = python<(sales: Table) => Table>("lambda sales: sales.groupby('city').mean()")

await using pythons = await Engines.start({ language: 'python', count: 1 })
const result = await pythons.run(means, sales)
console.log(JSON.stringify(result), result.columns.price)
