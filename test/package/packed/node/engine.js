import assert from 'node:assert/strict'
import { Engines } from '@czmq/engine'

const engines = await Engines.start({ count: 2 })
assert.deepEqual(await engines.map((value) => value ** 2, [1, 2, 3]).toArray(), [1, 4, 9])
await engines.close()
