// Something happens between two frames of a message. All messages must stay whole, peers that stay must be
// served as before, and a socket must poll as readable exactly if it has a message. Nothing is random.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runChild } from '../../helpers/child.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { itOnLinux } from '../../helpers/linux.ts'
import { describePatched } from '../../helpers/patched.ts'
import { isWholeScope } from './links.ts'
import { rolesOf } from './roles.ts'

const TIMEOUT_MS = isWholeScope ? 1_800_000 : 180_000

describePatched('every event between two frames', () => {
  const folder = freshFolder()

  for (const side of ['send', 'receive'] as const) {
    for (const { name } of rolesOf(side)) {
      itOnLinux(`leaves all messages whole while a ${name} ${side}s`, async () => {
        const { code, stdout, stderr } = await runChild('test/native/between-frames/program.ts', {
          args: [folder(), side, name],
          deadline: TIMEOUT_MS,
        })
        assert.equal(
          stderr,
          '',
          `${stderr}\nThe last cell: ${readFileSync(join(folder(), 'progress'), 'utf8')}`,
        )
        assert.match(stdout, /^[1-9]\d* cells\n$/, stdout)
        assert.equal(code, 0)
      }).timeout(TIMEOUT_MS)
    }
  }
})
