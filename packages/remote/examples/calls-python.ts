import { float, kwargs, PyroClient } from '@czmq/remote/pyro'

interface Laser {
  move(to: number, options?: { fast: boolean }): string
  scan(steps: number): AsyncIterable<number>
}

const [, , uri = 'PYRO:laser@127.0.0.1:9100'] = process.argv
await using pyro = new PyroClient()
const laser = pyro.proxy<Laser>(uri)
console.log(await laser.move(float(3), kwargs({ fast: true })))
for await (const intensity of laser.scan(2)) console.log(intensity)
