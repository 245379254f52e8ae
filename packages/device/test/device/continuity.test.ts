import { equal, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { type Device, device } from '../../src/index.ts'
import { itNeeding } from '../bed/programs.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

const LOST_VARIABLES = { name: 'ConnectionLost', delivered: false, message: /lost the shell's variables/ }
const router = fixedScript('r1>', {}, { enable: 'r1#', configure: 'r1(config)#', end: 'r1#' })

describe('after a session has ended', () => {
  const folder = freshFolder()

  it('the next command re-enters privileged mode', () =>
    withScript(router, { driver: 'cisco-ios' }, async ({ host, hangUp }) => {
      await host.enter('privileged')
      await hangUp()
      await host('show clock')
      equal(host.mode, 'privileged')
    }))

  it('the next command logs in again, although the last reply was the [OK] of a save', () => {
    const outputs = { 'write memory': 'Building configuration...\n[OK]', 'show clock': 'noon' }
    const script = fixedScript('r1#', outputs, { configure: 'r1(config)#', end: 'r1#' })
    return withScript(script, { driver: 'cisco-ios' }, async ({ host, hangUp, typed }) => {
      await host.configure(['ip routing'], { save: true })
      equal(typed.at(-1), 'write memory')
      await hangUp()
      equal(await host('show clock'), 'noon')
    })
  })

  for (const driver of ['cisco-ios', 'common'])
    it(`a command meant for config mode rejects with ConnectionLost and is not sent: ${driver}`, () =>
      withScript(router, { driver }, async ({ host, hangUp, typed }) => {
        await host('enable')
        await host('configure terminal')
        await hangUp()
        await rejects(host('reload'), { name: 'ConnectionLost', delivered: false, message: /r1\(config\)#/ })
        for (const call of [() => host('reload'), () => host.run('reload'), () => host.detect()])
          await rejects(call, { name: 'ConnectionLost', delivered: false, message: /r1\(config\)#/ })
        equal(typed.includes('reload'), false)
        await host.open()
        await host('show clock')
      }))

  itNeeding(
    ['script'],
    'the command after a Timeout or a cancel is not sent without the variables',
    async () => {
      await using host = device('local:///bin/sh')
      await host('export KEPT=1')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      await rejects(host('env'), LOST_VARIABLES)
      await host.open()
      equal(await host('echo "[$KEPT]"'), '[]')

      await host('KEPT=2')
      const controller = new AbortController()
      host.on('output', (text) => text.includes('started') && controller.abort())
      await rejects(host("echo star''ted; cat", { signal: controller.signal }), { name: 'Cancelled' })
      await rejects(host('true'), LOST_VARIABLES)
    },
  )

  itNeeding(['script'], 'the error names the directory if that is lost with the variables', async () => {
    await using host = device('local:///bin/sh')
    const home = await host('pwd')
    await host('cd /usr')
    await host('KEPT=1')
    await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
    await rejects(host('pwd'), { ...LOST_VARIABLES, message: /lost the shell's variables and directory\./ })
    await host.open()
    equal(await host('pwd'), home)
  })

  const remedies: Record<string, (host: Device) => Promise<void>> = {
    'open()': (host) => host.open(),
    'enter()': (host) => host.enter('exec'),
    'close()': (host) => host.close(),
  }
  for (const [name, accept] of Object.entries(remedies))
    itNeeding(['script'], `every command is refused until ${name}`, async () => {
      await using host = device('local:///bin/sh')
      await host('export KEPT=1')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      for (let count = 0; count < 3; count++) {
        await rejects(host('true'), { ...LOST_VARIABLES, message: /until open\(\), enter\(\) or close\(\)/ })
        equal((await host.exec('echo own')).text, 'own')
      }
      await accept(host)
      equal(await host('echo "[$KEPT]"'), '[]')
    })

  itNeeding(['script'], 'every command is refused if the directory no longer exists', async () => {
    await using host = device('local:///bin/sh')
    await host(`mkdir ${folder()}/gone`)
    await host(`cd ${folder()}/gone`)
    await host(`rmdir ${folder()}/gone`)
    await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
    for (const command of ['true', 'pwd'])
      await rejects(host(command), { message: /lost the shell's directory/ })
  })

  itNeeding(['script'], 'a change of directory stays lost if its repetition times out', async () => {
    await using host = device('local:///bin/sh')
    const command = `cd "$(echo ${folder()})" && { mkdir once || cat; }`
    await host(command)
    for (let count = 0; count < 2; count++)
      await rejects(host(command, { timeout: 200 }), { name: 'Timeout' })
    await rejects(host('pwd'), { name: 'ConnectionLost', delivered: false })
  })

  itNeeding(['script'], 'a replay goes on after one refusal, as stored transcripts do', async () => {
    const file = join(folder(), 'refused')
    const loseDirectory = async (host: Device) => {
      await host('cd "$(echo /usr)"')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      await rejects(host('true'), { name: 'ConnectionLost' })
    }
    await using host = device('local:///bin/sh')
    host.record(file)
    await loseDirectory(host)
    await host.open()
    await host('echo later')
    await host.close()

    await using replayed = device(`replay://${file}`)
    await loseDirectory(replayed)
    equal(await replayed('echo later'), 'later')
  })

  itNeeding(['script'], 'open() accepts the loss of the variables', async () => {
    await using host = device('local:///bin/sh')
    await host('export KEPT=1')
    await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
    await host.open()
    await host('export KEPT=2')
    equal(await host('echo $KEPT'), '2')
  })

  itNeeding(['script'], 'a replay goes on without the variables', async () => {
    const file = join(folder(), 'transcript')
    await using host = device('local:///bin/sh')
    host.record(file)
    await host('export KEPT=1')
    await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
    await host.open()
    await host('echo later')
    await host.close()

    await using replayed = device(`replay://${file}`)
    await replayed('export KEPT=1')
    await rejects(replayed('cat', { timeout: 50 }), { name: 'Timeout' })
    equal(await replayed('echo later'), 'later')
  })

  itNeeding(
    ['script'],
    "the shell's working directory is restored, or the next command reports it as lost",
    async () => {
      await using host = device('local:///bin/sh')
      await host('cd /usr')
      await host.enter('exec')
      await host('cd lib')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      equal(await host('pwd'), '/usr/lib')
      await host('cd "$(dirname /usr/share/x)"')
      await host('name=1')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      await rejects(host('pwd'), { name: 'ConnectionLost', delivered: false, message: /directory/ })
    },
  )
})

describe("after a shell's session has been cut", () => {
  /** Runs the commands, and then kills the shell while it is idle. */
  async function runAndCut(host: Device, commands: readonly string[]): Promise<void> {
    for (const command of commands) await host(command)
    process.kill(Number(await host('echo $$')), 'SIGKILL')
    await until(() => host.mode === null)
  }

  const losses: [commands: string[], next: string, lost: RegExp][] = [
    [['A=$(date +%F)'], 'true', /variables/],
    [['A="b c"'], 'true', /variables/],
    [['A=1\necho done'], 'true', /variables/],
    [['A=1 B=2 && echo $A'], 'true', /variables/],
    [['A=1; echo $A'], 'true', /variables/],
    [['PATH="$PATH:/a b"'], 'true', /variables/],
    [['if true; then export A=1; fi'], 'true', /variables/],
    [['read A <<END\nb\nEND'], 'true', /variables/],
    [['eval A=1'], 'true', /variables/],
    [['ulimit -n 100'], 'true', /variables/],
    [['A=$(date +%F)\necho $A'], 'echo "$A"', /variable A/],
    ...[
      'A=$A/out\necho $A',
      'echo $A; A=2',
      'A=$((A + 1))',
      'A=2 echo $A',
      '(A=2); echo $A',
      'f() { local A=2; }; f; echo $A',
      'echo A=$A',
      'cat <<END\nA=$A\nEND',
    ].map((next): [string[], string, RegExp] => [['A=1\necho $A'], next, /variable A/]),
    [['false || A=1'], 'true', /variables/],
    [['eval "$(echo A=1)"'], 'true', /variables/],
    [['go() { cd /usr; }', 'go'], 'true', /directory/],
    [['go() { cd /usr; }'], 'go; pwd', /function go/],
    [['all() { go; }', 'go() { cd /usr; }', 'all'], 'true', /directory/],
    [['go() { cd /usr; }', '$(echo go)'], 'true', /directory/],
    [['go() { cd /usr; }', 'trap go USR1', 'kill -USR1 $$'], 'true', /directory/],
    [['go() { cd /usr; }', 'true || go() { :; }', 'go'], 'true', /directory/],
    [['true &', 'true && cd /usr'], 'true', /directory/],
    [['if true; then cd /usr; fi'], 'true', /directory/],
    [['false || cd /usr'], 'true', /directory/],
    [['(true); { cd /usr; }'], 'true', /directory/],
    [['sh', 'cd /usr', 'exit'], 'true', /directory/],
    [['cd /usr', 'cd /'], 'cd -', /previous directory/],
    [['cd /usr/lib', 'cd .. && pwd'], 'cd .. && pwd', /directory/],
  ]
  for (const [commands, next, message] of losses)
    itNeeding(
      ['script'],
      `${JSON.stringify(next)} fails until open() after ${JSON.stringify(commands)}`,
      async () => {
        await using host = device('local:///bin/sh')
        await runAndCut(host, commands)
        await rejects(host(next), { name: 'ConnectionLost', delivered: false, message })
        await rejects(host('echo next'), { name: 'ConnectionLost', delivered: false, message })
        await host.open()
        equal(await host('echo next'), 'next')
      },
    )

  for (const [shell, next, text] of [
    ['bash --norc', 'let n++; declare -p n', 'declare -- n="1"'],
    ['zsh -f', `echo next\${(U)n}`, 'next'],
  ] as const)
    itNeeding(['script', 'bash', 'zsh'], `${next} does not count as reading a lost variable`, async () => {
      await using host = device({ url: `local:///usr/bin/env ${shell}`, driver: 'linux' })
      await runAndCut(host, ['n=5\necho $n'])
      equal(await host(next), text)
    })

  for (const [command, next] of [
    ['A=1 true', 'echo "next$A"'],
    ['(cd /usr; A=1; export B=2)', 'echo next'],
    ['echo "$(cd /usr; pwd)" "; cd /"', 'echo next'],
    ['cat <<END\ncd /usr\nexport A=1\nEND', 'echo next'],
    ['ulimit -n', 'echo next'],
    ['eval echo a', 'echo next'],
    ['if false; then cd /usr; export A=1; fi', 'echo next'],
    ['go() { cd /usr; . ./file; }', 'echo next'],
    ['go() { cd /usr; }', 'go() { cd /usr; }; go; echo next'],
    ['f() { local A; A=1; }; f', 'echo next'],
    ['true || A=1', 'echo next'],
    ['A=1\necho $A', 'A=next B=$A\necho $B'],
    ['A=1\necho $A', 'show() { echo $A; }\nA=next\nshow'],
    ['A=1\necho $A', "sh -c 'A=next; echo $A'"],
    ['A=1\necho $A', 'false && A=2; echo next$A'],
    ['for A in 1; do echo $A; done', 'echo next$A'],
    ['A=1\necho $A', '(A=next; echo $A)'],
    ['A=$(date +%F)\necho $A', 'echo next'],
    ['A=$(echo next)\necho $A', 'A=$(echo next)\necho $A'],
    ['A=$(echo next)\necho $A', 'for A in next; do echo $A; done'],
  ] as const)
    itNeeding(['script'], `${JSON.stringify(next)} runs after ${JSON.stringify(command)}`, async () => {
      await using host = device('local:///bin/sh')
      await runAndCut(host, [command])
      equal(await host(next), 'next')
    })

  itNeeding(
    ['script'],
    'the directory is restored after an inner shell, and after a skipped branch beside a job',
    async () => {
      await using host = device('local:///bin/sh')
      await runAndCut(host, ['cd /usr', 'sh', 'exit', 'true &', 'true || cd /'])
      equal(await host('pwd'), '/usr')
    },
  )

  itNeeding(['script'], "a script's variable is reported as lost when a later command reads it", async () => {
    await using host = device('local:///bin/sh')
    await runAndCut(host, ['A=$(echo b c)\necho $A'])
    await host('true')
    await rejects(host('echo $A'), { name: 'ConnectionLost', delivered: false, message: /variable A/ })
    await host.open()
    equal(await host('echo "[$A]"'), '[]')
  })

  itNeeding(['script'], "a script's variable is not reported as lost after a plain exit", async () => {
    await using host = device('local:///bin/sh')
    await host('A=$(echo b c)\necho $A')
    await host('exit')
    equal(await host('echo "[$A]"'), '[]')
  })

  itNeeding(['script'], "a script's variable ends with the shell that a plain exit leaves", async () => {
    await using host = device('local:///bin/sh')
    await runAndCut(host, ['A=1\necho $A', 'true\nexit', 'sh', 'B=1\necho $B', 'exit'])
    equal(await host('echo "[$A$B]"'), '[]')
  })
})

describe('the probe for a branch that changes the directory', () => {
  itNeeding(['script'], 'keeps $?', async () => {
    await using host = device('local:///bin/sh')
    await host.run('(exit 3)')
    equal((await host.run('echo $?; (exit 4) && cd /')).text, '3')
    equal(await host('echo $?'), '4')
  })
})
