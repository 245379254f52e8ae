import assert from 'node:assert/strict'
import { useServe } from '../helpers/serve.ts'
import { RunningCommand } from './running-command.ts'

describe('czmq-remote call', () => {
  const serve = useServe()

  for (const args of [
    ['12', '3'],
    ['--named', 'password=12', 'passengers=3'],
  ])
    it(`passes a password of digits as a string: ${args.join(' ')}`, async () => {
      const { daemon } = await serve({
        echo: (password: unknown, passengers: unknown) => [password, passengers],
      })
      const command = new RunningCommand(['call', '--at', daemon.address, 'com.foo.it', 'echo', ...args], {})
      assert.deepEqual(JSON.parse((await command.ended).out), ['12', 3])
    })
})
