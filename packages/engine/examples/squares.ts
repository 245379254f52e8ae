import { Engines } from '@czmq/engine'

const engines = await Engines.start()
for await (const square of engines.map((value) => value ** 2, [1, 2, 3])) console.log(square)
await engines.close()
