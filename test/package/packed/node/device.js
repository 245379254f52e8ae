import assert from 'node:assert/strict'
import { device } from '@czmq/device'

const here = device('local:///bin/sh')
assert.equal(await here('echo hello'), 'hello')
await assert.rejects(here('false'), { name: 'CommandFailed' })
await here.close()
