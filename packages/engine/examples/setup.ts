import { Engines, python } from '@czmq/engine'

const load = python<(weight: number) => void>(`
def load(weight):
    global model
    model = lambda value: weight * value`)
const predict = python<(value: number) => number>('lambda value: model(value)')

await using pythons = await Engines.start({ language: 'python', count: 1, setup: [load, 3], maxTasks: 2 })
console.log(await pythons.map(predict, [1, 2, 3]).toArray())
