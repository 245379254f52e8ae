// Inner shells, and what a session leaves behind on its host.

import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { until } from '../../../../test/helpers/until.ts'
import { type Device, device, Inventory } from '../../src/index.ts'
import { startAgentFor } from '../bed/agent.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { itConcurrently } from '../bed/scripted.ts'

const PROGRAMS = ['bash', 'dash', 'zsh', 'fish', 'tcsh', 'busybox', 'script', 'perl']
const LOST_SHELL = { name: 'ConnectionLost', message: /has ended an inner shell/, delivered: false }
const SHELLS = { bash: 'bash', dash: 'dash', zsh: 'zsh', fish: 'fish', tcsh: 'tcsh', busybox: 'busybox sh' }
/**
 * A daemon that restores the default action of SIGHUP, as Node.js does. It exits once the file `asked`
 * exists, or after a minute.
 */
const DAEMON = `#!/usr/bin/env perl
$SIG{HUP} = 'DEFAULT'; mkdir 'started';
for (1 .. 1200) { exit !mkdir 'alive' if -e 'asked'; select undef, undef, undef, 0.05 }\n`

describeNeeding(PROGRAMS, 'a script ends with its inner shell:', () => {
  for (const inner of Object.values(SHELLS))
    it(inner, () =>
      withShell('dash', {}, async ({ host, home }) => {
        const check = async (each: Device) => {
          await each('level=outer')
          await each(inner)
          equal(await each('echo first\ntest -d / && exit 0\necho second'), 'first')
          await rejects(each('echo $level'), LOST_SHELL)
          await each.open()
          equal(await each('echo $level'), 'outer')
        }
        await check(host)
        await using replayed = device(`replay://${home}/transcript`)
        await check(replayed)
      }),
    )

  it("after fish's `and exit 0`", () =>
    withShell('fish', {}, async ({ host }) => {
      const script = 'cd /; and fish\necho first\ntest -d /; and exit 0\necho second'
      match(await host(script), /first$/)
    }))

  for (const [script, text, isLost] of [
    ['exit\necho $level', 'outer', false],
    ['dash\nexit\necho $level', 'inner', false],
    ['test -d / && exit\necho $level', '', true],
    ['exit 0', '', false],
    ['dash\necho in\nexit 0\necho $level', 'in\ninner', false],
    ['dash\necho in && exit\n', 'in', true],
    ['dash\ntrue && exit 0\necho $level', '', true],
    ['exit 0\necho $level', '', true],
    ['if true; then\nexit\nfi\necho $level', '', true],
    ['finish() { exit 0; }\nfinish\necho $level', '', true],
    ['exec echo last\necho $level', 'last', true],
    ['set -e\nfalse\necho $level', '', true],
    ['(exit 0)\necho $level', 'inner', false],
  ] as const)
    it(`prints ${JSON.stringify(text)} for ${JSON.stringify(script)}`, () =>
      withShell('dash', {}, async ({ host }) => {
        await host('level=outer\nbash\nlevel=inner')
        equal((await host.run(script)).text, text)
        if (isLost) {
          for (const command of ['true', 'id']) await rejects(host(command), LOST_SHELL)
          await host.open()
        }
        await host('true')
      }))

  it('fails if it has started that shell, and has lines left that may be meant for the outer one', () =>
    withShell('dash', {}, async ({ host }) => {
      await host('level=outer')
      await rejects(host.run('dash\ntrue && exit\ntouch ran'), /exit on a line of its own/)
      await rejects(host('touch ran'), LOST_SHELL)
      await host.open()
      equal(await host('dash\ntrue\nexit\ntest ! -e ran && echo $level'), 'outer')
    }))

  it('fails in a replay too, even if the skipped line is the next recorded one', () =>
    withShell('dash', {}, async ({ host, home }) => {
      const check = async (each: Device) => {
        await rejects(each('dash\ntrue && exit\necho rest'), /exit on a line of its own/)
        await each.open()
        equal(await each('echo rest'), 'rest')
      }
      await check(host)
      await using replayed = device(`replay://${home}/transcript`)
      await check(replayed)
    }))

  it('goes on in the outer shell after open()', () =>
    withShell('dash', {}, async ({ host }) => {
      await host('level=outer\ndash\ntrue && exit')
      await host.open()
      equal(await host('echo $level'), 'outer')
    }))

  it("fails its caller's next command, even if another caller comes first", async () => {
    const inventory = Inventory.of([{ name: 'host', url: 'local:///usr/bin/env dash', driver: 'linux' }])
    await using host = inventory.get('host')
    await host('dash')
    await host('true && exit 0')
    for await (const { value } of inventory.run((each) => each('echo other'))) equal(value, 'other')
    await rejects(host('true'), LOST_SHELL)
  })

  it('fails the next command through an agent', async () => {
    const { host, stop } = await startAgentFor({ url: 'local:///usr/bin/env dash', driver: 'linux' })
    try {
      await host('dash\ntrue && exit 0')
      for (const command of ['true', 'id']) await rejects(host(command), LOST_SHELL)
      await host.open()
      equal(await host('echo on'), 'on')
    } finally {
      await stop()
    }
  })
})

describeNeeding(PROGRAMS, 'after an inner shell has ended, commands work as before in', () =>
  itConcurrently(SHELLS, (outer) =>
    withShell(outer, {}, async ({ host }) => {
      await host(outer === 'fish' ? 'bash' : 'fish')
      await host('exit')
      deepEqual([await host('echo c'), await host(`echo ${'x'.repeat(1200)} | wc -c`)], ['c', '1201'])
    }),
  ),
)

describeNeeding(PROGRAMS, 'a daemon that resets SIGHUP outlives the session:', () => {
  const cases = Object.entries(SHELLS).map(([name, shell]) => [name, [shell, '']] as const)
  itConcurrently<readonly [string, string, string?]>(
    {
      ...Object.fromEntries(cases),
      'bash, cancelled in the same line': ['bash', 'sleep 60'],
      'bash, cancelled, with the path of nohup': ['bash', 'sleep 60', '/usr/bin/nohup'],
    },
    ([shell, rest, nohup = 'nohup']) =>
      withShell(shell, { daemon: DAEMON }, async ({ host, home, read }) => {
        const pid = await host(`/bin/sh -c 'echo $PPID'`)
        const controller = new AbortController()
        const toLog = shell === 'tcsh' ? '>&log' : '>log 2>&1'
        const call = host(`${nohup} daemon ${toLog} </dev/null & ${rest}`, { signal: controller.signal })
        await until(() => existsSync(`${home}/started`))
        if (rest !== '') controller.abort()
        await (rest === '' ? call : rejects(call, { name: 'Cancelled' }))
        await host.close()
        if (isLinux) await until(() => !existsSync(`/proc/${pid}/cwd`))
        writeFileSync(`${home}/asked`, '')
        await until(() => existsSync(`${home}/alive`))
        equal(read('log'), '')
      }),
  )
})

describeNeeding(PROGRAMS, 'when a call closes its session,', () => {
  it('the next command runs in the login shell, and a replay times out again', () =>
    withShell('dash', {}, async ({ host, home, read }) => {
      equal((await host.run('bash')).status, null)
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      equal(await host('echo $0'), 'dash')
      match(read('transcript'), /> .*PS1=/)
      match(read('transcript'), /< _<mark>/)
      await using replayed = device(`replay://${home}/transcript`)
      await replayed('bash')
      await rejects(replayed('cat', { timeout: 50 }), { name: 'Timeout' })
    }))

  it('a foreground program that ignores SIGHUP keeps running', () =>
    withShell('bash', { daemon: DAEMON.replace('DEFAULT', 'IGNORE') }, async ({ host, home }) => {
      const pid = await host('echo $$')
      const controller = new AbortController()
      const call = host('daemon', { signal: controller.signal })
      await until(() => existsSync(`${home}/started`))
      controller.abort()
      await rejects(call, { name: 'Cancelled' })
      if (isLinux) await until(() => !existsSync(`/proc/${pid}/cwd`))
      writeFileSync(`${home}/asked`, '')
      await until(() => existsSync(`${home}/alive`))
    }))
})

describeNeeding(PROGRAMS, 'a command that keeps printing', () => {
  it('outlasts its timeout, but not its signal', () =>
    withShell('dash', {}, ({ host }) =>
      rejects(
        host('while echo a; do sleep 0.05; done', { timeout: 2000, signal: AbortSignal.timeout(2500) }),
        {
          name: 'Cancelled',
        },
      ),
    ))
})

describeNeeding(PROGRAMS, 'commands are not saved in the history of', () => {
  const files = {
    '.bashrc': "HISTFILE=~/history PROMPT_COMMAND='history -a'\n",
    '.zshrc': 'HISTFILE=~/history SAVEHIST=100; setopt incappendhistory\n',
    '.tcshrc': 'set history=100 savehist=100\n',
    history: 'echo mine\n',
  }
  itConcurrently(SHELLS, (shell) =>
    withShell(shell, files, async ({ host, read }) => {
      if (shell === 'bash' || shell === 'zsh') await host(`. ~/.${shell}rc`)
      await host('echo token=abc')
      await host('exit')
      equal(await host("/bin/grep -rl 'token=ab[c]' ."), './transcript')
      if (shell === 'bash') equal(read('history'), files.history)
    }),
  )
})

describeNeeding(PROGRAMS, 'a read-only HISTFILE stays in force in', () =>
  itConcurrently({ bash: 'bash', zsh: 'zsh' }, (shell) =>
    withShell(
      shell,
      { [`.${shell}rc`]: 'SAVEHIST=100; readonly HISTFILE=~/history\n' },
      async ({ host, read }) => {
        equal((await host.run('(exit 3)')).status, 3)
        await host('exit')
        match(read('history'), /exit 3/)
      },
    ),
  ),
)

describeNeeding(PROGRAMS, 'text after a CR is input for the running program in', () =>
  itConcurrently({ bash: 'bash', dash: 'dash', zsh: 'zsh' }, (shell) =>
    withShell(
      shell,
      { ask: 'read name; echo "using $name"; PS1="($name) $PS1"\n' },
      async ({ host, read }) => {
        equal(await host('. ./ask\rshop'), 'using shop')
        await host("cat >note\rit's\r. here\r\x04")
        equal(read('note'), "it's\n. here\n")
        equal(await host('. ./ask </dev/null\recho next'), 'using \nnext')
      },
    ),
  ),
)
