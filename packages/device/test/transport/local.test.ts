import { equal, match, rejects, throws } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../../../test/helpers/until.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeNeeding } from '../bed/programs.ts'

describeNeeding(['script'], 'a local:// device', () => {
  const { path, remove } = testFolder()
  const { HOME } = process.env
  // Bypass the startup files of the user who runs the tests
  before(() => {
    process.env.HOME = path
  })
  after(() => {
    process.env.HOME = HOME
    remove()
  })
  const opened: Device[] = []
  const at = (url: string): Device => {
    const made = device(url)
    opened.push(made)
    return made
  }
  afterEach(() => Promise.all(opened.splice(0).map((each) => each.close())))

  it("runs the user's shell by default, and behaves like a shell over ssh", async () => {
    const host = at('local://')
    equal(host.name, 'localhost')
    equal(await host('printf abc'), 'abc')
    equal(await host(`echo ${'0123456789'.repeat(40)}`), '0123456789'.repeat(40))
    equal((await host.run('sh -c "exit 42"')).status, 42)
    await host('variable=1')
    await host.run('exit')
    equal(host.mode, null)
    equal(await host('echo "<$variable>"'), '<>')
    await rejects(host('kill -9 $$'), { name: 'ConnectionLost', delivered: 'unknown', hop: 'localhost' })
  })

  it('sends its program a hangup on close(), so that exit traps run', async () => {
    const host = at('local:///bin/bash --norc')
    const file = join(path, 'lock')
    await host(`touch '${file}'; trap "rm '${file}'" EXIT`)
    equal(existsSync(file), true)
    await host.close()
    await until(() => !existsSync(file))
  })

  it('times out with an error that names the shell if its startup files block', async () => {
    writeFileSync(join(path, '.waits'), 'read -r line\n')
    const host = device(`local:///bin/bash --rcfile ${join(path, '.waits')}`, { connectTimeout: 300 })
    opened.push(host)
    await rejects(host('uname'), { name: 'Timeout', message: /bash .*startup files/ })
  })

  it('can run any program with arguments', async () => {
    const host = at('local:///bin/bash --norc --noprofile')
    equal(host.name, 'bash')
    match(await host('echo $0'), /bash$/)
  })

  it('fails with an error that names the program if it cannot be started', async () => {
    await rejects(at('local:///nowhere/vtysh')('id'), {
      name: 'DeviceError',
      message: /^\/nowhere\/vtysh cannot be started: .*not found$/,
    })
    throws(() => device('local://vtysh'), { name: 'InvalidUrl' })
    throws(() => device(['ssh://gate', 'local://']), { name: 'InvalidUrl' })
  })

  it('passes a variable to its program if the password is only a part of the value', async () => {
    process.env.DEVICE_TEST_FLAGS = '--password=lovelace'
    try {
      const host = device({ url: 'local:///bin/sh', password: secret('lovelace') })
      opened.push(host)
      equal(await host('echo "$DEVICE_TEST_FLAGS" | tr a-z A-Z'), '--PASSWORD=LOVELACE')
    } finally {
      delete process.env.DEVICE_TEST_FLAGS
    }
  })

  it('does not pass secret environment variables to its program', async () => {
    process.env.DEVICE_TEST_PASSWORD = 'lovelace'
    secret.env('DEVICE_TEST_PASSWORD')
    const password = await at('local://')('echo "<$DEVICE_TEST_PASSWORD>"')
    delete process.env.DEVICE_TEST_PASSWORD
    equal(password, '<>')
  })
})

describeNeeding(['script', 'python3'], 'a local console', () => {
  it('is ended by exit() or quit() without an error', async () => {
    await using python = device('local:///usr/bin/env HOME=/dev/null python3 -q')
    for (const command of ['exit()', 'quit()']) {
      await python(command)
      equal(python.mode, null)
    }
  })
})
