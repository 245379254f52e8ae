import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Client } from '../../examples/jupyter/client.ts'
import { decode, encode, type Signing } from '../../examples/jupyter/messages.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { freePort } from '../helpers/port.ts'
import { endPrograms, newFolder, type Program, start } from './program.ts'

const PYTHON = '/usr/bin/python3'
const hasKernel = spawnSync(PYTHON, ['-c', 'import ipykernel']).status === 0

/** Debian's kernel prints notices of its debugger, so this ignores all of stderr but czmq's warnings. */
async function assertExits(program: Program, code: number): Promise<void> {
  assert.deepEqual(await program.ended, [code, null], program.stderr)
  assert.doesNotMatch(program.stderr, /czmq|node:/i)
}

async function writeConnection(signing: Signing) {
  const connection = {
    ...signing,
    transport: 'tcp',
    ip: '127.0.0.1',
    shell_port: await freePort('tcp'),
    iopub_port: await freePort('tcp'),
    stdin_port: await freePort('tcp'),
    control_port: await freePort('tcp'),
    hb_port: await freePort('tcp'),
  }
  const file = join(newFolder(), 'connection.json')
  writeFileSync(file, JSON.stringify(connection))
  return { connection, file }
}

describeWith('python3-ipykernel', hasKernel, 'the Jupyter example', function () {
  this.timeout(180_000)
  afterEach(endPrograms)

  it('streams output, interrupts, and restarts', async () => {
    const client = start('jupyter/main', PYTHON)
    client.say('import time; x = "é"; print("begun", flush=True); time.sleep(600)')
    await client.line(/^begun$/)
    client.child.kill('SIGINT')
    for (const line of ['x * 2', '%restart', 'x']) client.say(line)
    client.finish()
    await assertExits(client, 1)
    assert.deepEqual(client.lines, [
      'begun',
      'KeyboardInterrupt: ',
      "'éé'",
      "NameError: name 'x' is not defined",
    ])
  })

  it('prints all of 1500 messages, and leaves neither process nor folder', async () => {
    const client = start('jupyter/main', PYTHON)
    client.say('import os, sys; print(os.getpid()); print(sys.argv[-1])')
    client.say('for n in range(1500): display(n)')
    client.finish()
    await assertExits(client, 0)
    const [pid, file = '', ...numbers] = client.lines
    assert.deepEqual(numbers.map(Number), [...Array(1500).keys()])
    assert.throws(() => process.kill(Number(pid), 0), { code: 'ESRCH' })
    assert.equal(existsSync(dirname(file)), false)
  })

  it('fails lines after a crash, never runs them later, and exits after another crash', async () => {
    const client = start('jupyter/main', PYTHON)
    const crash = 'import os; os._exit(7)'
    for (const line of [crash, 'x = 1', '%restart', '"x" in dir()', crash, 'x = 2']) client.say(line)
    client.finish()
    await assertExits(client, 1)
    const exited = 'the kernel has exited with 7'
    assert.deepEqual(client.lines, [exited, exited, 'False', exited, exited])
  })

  it('names the types of data that has no text', async () => {
    const client = start('jupyter/main', PYTHON)
    client.say('display({"text/html": "<b>bold</b>"}, raw=True)')
    client.finish()
    await assertExits(client, 0)
    assert.deepEqual(client.lines, ['<text/html>'])
  })

  it('notices a frozen kernel', async () => {
    const client = start('jupyter/main', PYTHON)
    for (const line of ['import os, signal; os.kill(os.getpid(), signal.SIGSTOP)', '%restart', '6 * 7'])
      client.say(line)
    client.finish()
    await assertExits(client, 1)
    assert.deepEqual(client.lines, ['the kernel is silent', '42'])
  })

  it('ends its busy kernel at SIGTERM', async () => {
    const client = start('jupyter/main', PYTHON)
    client.say('import os, time; print(os.getpid(), flush=True); time.sleep(600)')
    const pid = Number(await client.line(/^\d+$/))
    client.child.kill('SIGTERM')
    await assertExits(client, 143)
    assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' })
  })

  it('fails if Python is missing', async () => {
    const client = start('jupyter/main', join(newFolder(), 'python'))
    assert.deepEqual(await client.ended, [1, null])
    assert.match(client.stderr, /ENOENT/)
  })

  it('does not queue a request for a kernel that starts later, over TCP', async () => {
    const { connection, file } = await writeConnection({ key: crypto.randomUUID() })
    const client = new Client(connection)
    const signal = AbortSignal.timeout(120_000)
    const execute = (code: string) =>
      Array.fromAsync(client.request('execute_request', { code, silent: false }, signal))
    await using stack = new AsyncDisposableStack()
    stack.defer(() => client.close())
    await assert.rejects(execute('x = 1'), { code: 'EAGAIN' })

    const kernel = spawn(PYTHON, ['-m', 'ipykernel_launcher', '-f', file], { stdio: 'ignore' })
    stack.defer(async () => void (kernel.kill('SIGKILL') && (await once(kernel, 'exit'))))
    await client.waitUntilReady(signal)
    const messages = await execute('x')
    assert.equal(messages.find(({ type }) => type === 'error')?.content.ename, 'NameError')
  })

  for (const signing of [{ key: '' }, { key: 'key', signature_scheme: 'hmac-sha512' }])
    it(`is understood by a kernel with ${JSON.stringify(signing)}`, async () => {
      const { connection, file } = await writeConnection(signing)
      await using stack = new AsyncDisposableStack()
      const kernel = spawn(PYTHON, ['-m', 'ipykernel_launcher', '-f', file], { stdio: 'ignore' })
      stack.defer(async () => void (kernel.kill('SIGKILL') && (await once(kernel, 'exit'))))
      const client = stack.adopt(new Client(connection), (each) => each.close())
      const signal = AbortSignal.timeout(120_000)
      await client.waitUntilReady(signal)
      const messages = await Array.fromAsync(
        client.request('execute_request', { code: '6 * 7', silent: false }, signal),
      )
      assert.deepEqual(messages.find(({ type }) => type === 'execute_result')?.content.data, {
        'text/plain': '42',
      })
    })

  it('rejects a message with another key or changed content', () => {
    const frames = encode({ key: 'key' }, { msg_type: 'stream' }, { text: 'é' }).map((each) =>
      Buffer.from(each),
    )
    assert.deepEqual(decode({ key: 'key' }, frames).content, { text: 'é' })
    assert.throws(() => decode({ key: 'other' }, frames), /wrong signature/)
    assert.throws(() => decode({ key: 'key' }, frames.with(-1, Buffer.from('{}'))), /wrong signature/)
  })
})
