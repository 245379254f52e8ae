import assert from 'node:assert/strict'
import { join } from 'node:path'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'

/** Runs a client whose server is stopped after their handshake. */
async function leaveFrozenServer(): Promise<void> {
  const address = `ipc://${join(temporaryFolder(), 'server')}`
  const bound = Promise.withResolvers<number | undefined>()
  const server = runCode(
    `import { Router } from '$src/index.ts'
    const server = new Router()
    await server.bind('${address}')
    console.log('bound')
    await server.receive({ timeout: 170_000 })
    await server.receive({ timeout: 170_000 })`,
    { deadline: 175_000, onOutput: (_, { pid }) => bound.resolve(pid) },
  )
  const pid = Number(await bound.promise)

  try {
    const { code, stderr } = await runCode(`import { readFileSync } from 'node:fs'
      import { Dealer } from '$src/index.ts'
      const client = new Dealer()
      client.connect('${address}')
      await client.waitForPeers(1)
      process.kill(${pid}, 'SIGSTOP')
      while (!readFileSync('/proc/${pid}/status', 'utf8').includes('(stopped)')) await client.receive({ timeout: 10 }).catch(() => {})
      await client.send('request')
      client.close()`)
    assert.equal(code, 0)
    assert.match(stderr, /messages may be lost: \d+ bytes were undelivered/)
  } finally {
    process.kill(pid, 'SIGKILL')
    await server
  }
}

if (isLinux)
  describePatched('a peer that has stopped reading', function () {
    this.timeout(180_000)
    itConcurrently({
      'does not keep a Dealer with a small request over ipc from exiting': leaveFrozenServer,
    })
  })
