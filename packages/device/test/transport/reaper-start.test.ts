import { deepEqual } from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { runCode } from '../../../../test/helpers/child.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { filterRunning } from '../../../../test/helpers/running-processes.ts'
import { until } from '../../../../test/helpers/until.ts'
import { describeNeeding } from '../bed/programs.ts'

describeNeeding(['script', 'ps'], 'a reaper whose shell could not be started', () => {
  const folder = freshFolder()

  for (const failures of [1, 2])
    itOnLinux(
      `ends the sessions of a killed program, and removes its files: ${failures} failed`,
      async () => {
        const { signal, stdout, stderr } = await runCode(
          `import { device } from '@czmq/device'
        import { failSpawns } from '$test/helpers/spawns.ts'
        failSpawns('/bin/sh', ${failures})
        const pids = []
        // With ignoreeof, a shell outlives its input
        for (const host of [device('local:///bin/sh'), device('local:///bin/sh')])
          pids.push(Number((await host.run('set -o ignoreeof; echo $PPID')).text))
        console.log(pids)
        process.kill(process.pid, 'SIGKILL')`,
          { env: { XDG_RUNTIME_DIR: folder() } },
        )
        deepEqual({ signal, stderr }, { signal: 'SIGKILL', stderr: '' })

        const left = () => [...filterRunning(JSON.parse(stdout)), ...readdirSync(folder())]
        await until(() => left().length === 0).catch(() => deepEqual(left(), []))
      },
    )
})
