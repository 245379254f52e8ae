import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { CommandFailed, type Device, device, Timeout } from '../../src/index.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

/** Command, output, exit status. */
const commands: readonly [string, string, number][] = [
  ['printf abc', 'abc', 0],
  ['echo; echo a; echo', '\na\n', 0],
  ['false', '', 1],
  ['sh -c "exit 42"', '', 42],
  ['sh -c "echo a; sleep 0.3; echo b"', 'a\nb', 0],
  ['printf "\\033[31mred\\033[0m \\t~.\\n~?\\n"', 'red \t~.\n~?', 0],
  ['echo "ada@host:~$ "', 'ada@host:~$ ', 0],
  ['for each in 1 2\ndo echo $each\ndone', '1\n2', 0],
  ['cat <<END\n  äöü 文字\nEND', '  äöü 文字', 0],
  // These lines are escape sequences of the ssh client
  ['cat <<END\n~.\n~?\nEND', '~.\n~?', 0],
  ['echo a\nfalse\necho b', 'a', 1],
  [`echo ${'0123456789'.repeat(40)}`, '0123456789'.repeat(40), 0],
  ['', '', 0],
]

describeWith('sshd', HAS_SSHD, 'commands on a host', () => {
  let server: Sshd
  let host: Device
  before(async () => {
    server = await startSshd()
    host = device(server.place)
  })
  after(async () => {
    await host.close()
    await server.stop()
  })

  it('return their output', async () => {
    match(await host('uname -a'), /^Linux .*$/)
  })

  for (const [command, text, status] of commands)
    it(`have an output and an exit status: ${JSON.stringify(command.slice(0, 60))}`, async () => {
      const reply = await host.run(command)
      deepEqual([reply.text, reply.status, reply.ok], [text, status, status === 0])
    })

  it('reject if their exit status is not 0', async () => {
    await rejects(host('ls /nowhere'), (error) => {
      equal(error instanceof CommandFailed, true)
      match(String(error), /^CommandFailed: "ls \/nowhere" failed with exit status 2: ls: .*$/)
      return true
    })
  })

  it('run in order', async () => {
    const outputs = await Promise.all([host('sleep 0.2; echo a'), host('echo b'), host('echo c')])
    deepEqual(outputs, ['a', 'b', 'c'])
  })

  it('fail if they are incomplete, and leave the shell usable', async () => {
    const { ok, text } = await host.run('echo "a')
    equal(ok, false)
    match(text, /not complete/)
    equal(await host('echo b'), 'b')
  })

  it('can have their questions answered', async () => {
    const ask = `sh -c 'printf "question 1: "; read -r answer; echo "<$answer>"'`
    equal(await host(ask, { answers: [[/question \d: $/, 'foo']] }), 'question 1: foo\n<foo>')
    host.rules.set('question', { when: /question \d: $/, send: 'bar' })
    equal(await host(ask), 'question 1: bar\n<bar>')
    // JavaScript callers can pass any type
    const text = 'question' as unknown as RegExp
    await rejects(
      host(ask, { answers: [[text, 'foo']] }),
      /^TypeError: .* is string, not a regular expression$/,
    )
  })

  it('can change the prompt or start another shell', async () => {
    await host('PS1=pippo')
    equal(await host('echo a'), 'a')
    await host('sh')
    equal((await host.run('sh -c "exit 3"')).status, 3)
    await host.run('exit')
    equal(await host('echo $0'), 'bash')
  })

  it('are cancelled by a timeout or a signal, and the next one runs in a new session', async () => {
    await host('variable=1')
    await rejects(host('cat', { timeout: 300 }), Timeout)
    await rejects(host('echo $variable'), { name: 'ConnectionLost', delivered: false })
    await host.open()
    equal(await host('echo $variable'), '')
    await rejects(host('cat', { signal: AbortSignal.timeout(300) }), { name: 'Cancelled' })
    equal(await host('echo b'), 'b')
  })

  it('start a new session after the shell has exited', async () => {
    await host.run('exit')
    equal(host.mode, null)
    equal(await host('echo a'), 'a')
  })

  it('reject with ConnectionLost if their session ends', async () => {
    await rejects(host('kill -9 $$'), { name: 'ConnectionLost', delivered: 'unknown', device: '127.0.0.1' })
  })

  it('reject if their output exceeds maxOutput', async () => {
    const small = device(server.place, { maxOutput: 100_000 })
    await rejects(small('yes'), { name: 'OutputTooLarge' })
    await small.close()
  })
})
