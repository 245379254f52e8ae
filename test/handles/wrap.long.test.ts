import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { describeOnLinux } from '../helpers/linux.ts'
import { shellArguments } from '../helpers/shell-arguments.ts'

const IMPORTS = `
  import { zctx, zmq, zsock, zsocket, zstr } from '$src/index.ts'\n`

describeOnLinux('a wrong address crashes the process:', () => {
  for (const call of [
    "zstr.send(zsocket.wrap(8n), '')",
    "zstr.send(zsock.wrap(8n), '')",
    'zsocket.new(zctx.shadowZmqCtx(8n), zmq.PUSH)',
  ])
    it(call, () => {
      assert.equal(
        spawnSync('sh', shellArguments('ulimit -c 0', IMPORTS + call), { timeout: 50_000 }).signal,
        'SIGSEGV',
      )
    })
})
