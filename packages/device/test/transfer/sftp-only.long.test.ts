import { equal, rejects } from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeWithHost } from '../bed/linux-host.ts'

describeWithHost('an account that may only use SFTP', (server) => {
  const { path, remove } = testFolder()
  before(() => {
    mkdirSync(`${path}/folder`)
    writeFileSync(`${path}/folder/file`, 'text')
  })
  after(remove)
  const open = () => device(server.placeOf('sftp'), { connectTimeout: 60_000, timeout: 60_000 })

  it('copies folders and files with checksum: false', async () => {
    await using host = open()
    await host.upload(`${path}/folder`, 'copy', { recursive: true, checksum: false })
    await host.download('copy', `${path}/copy`, { recursive: true, checksum: false })
    await host.download('copy/file', `${path}/file`, { checksum: false })
    for (const name of ['copy/file', 'file']) equal(readFileSync(`${path}/${name}`, 'utf8'), 'text')
  })

  it("fails at a folder's checksum, and keeps the uploaded files", async () => {
    await using host = open()
    const failure = { name: 'TransferFailed', message: /set checksum to false/ }
    await rejects(host.upload(`${path}/folder`, 'unverified', { recursive: true }), failure)
    equal(readFileSync(`${server.homeOf('sftp')}/unverified/file`, 'utf8'), 'text')
    await rejects(host.download('unverified', `${path}/unverified`, { recursive: true }), failure)
    equal(existsSync(`${path}/unverified`), false)
  })

  it('fails before it copies a single file, whose checksum needs a session', async () => {
    await using host = open()
    await rejects(host.upload(`${path}/folder/file`, 'file'), { name: 'ConnectionLost' })
    equal(existsSync(`${server.homeOf('sftp')}/file`), false)
  })
})
