import { freshFolder } from '../helpers/folder.ts'
import { assertImportFollowsLink } from '../helpers/linked-module.ts'
import { describeIf } from '../helpers/skip.ts'

const ACTIONS = {
  'a command has examined its stdout': `import { watchOutput } from '$src/cli/output.ts'
    watchOutput()`,
  'the log was directed to stdout': `import { zsys } from '$src/index.ts'
    zsys.setLogstream('stdout')`,
  'a bind has found an old ipc:// file': `import { Pull } from '$src/index.ts'
    import { spawnSync } from 'node:child_process'
    spawnSync(process.execPath, ['-e', 'net.createServer().listen("old", () => process.kill(process.pid, 9))'])
    await new Pull().bind('tcp://127.0.0.1:*')
    await new Pull().bind('ipc://old')`,
  'a bind has used a listening descriptor': `import { Pull, zsocket } from '$src/index.ts'
    import { createServer } from 'node:net'
    const server = createServer().unref()
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
    const pull = new Pull()
    zsocket.setUseFd(pull.handle, server._handle.fd)
    await pull.bind('tcp://127.0.0.1:' + server.address().port)`,
}

describeIf('Linux or macOS', process.platform !== 'win32')('an import through a symbolic link', () => {
  const folder = freshFolder()

  for (const [title, statements] of Object.entries(ACTIONS))
    it(`finds the real path after ${title}`, () => assertImportFollowsLink(folder(), statements))
})
