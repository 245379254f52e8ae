import { deepEqual, equal, match } from 'node:assert/strict'
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Box, startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { readTree } from '../bed/trees.ts'

describe('czmq-device backup of an unnamed device, in a folder with a file without its port,', () => {
  const top = freshFolder()
  const at = (name: string) => join(top(), name)
  const BACKUP = 'hostname r1\nend\n'
  let box: Box
  let url: string
  let message: string
  before(async () => {
    box = await startBox({ prompt: 'r1#', commands: { show: ({ say }) => say('hostname r1\r\nend\r\n') } })
    url = `telnet://127.0.0.1:${box.port}/cisco-ios`
  })
  after(() => box.stop())

  beforeEach(async () => {
    mkdirSync(at('configs'))
    writeFileSync(at('configs/127.0.0.1'), 'stored')
    const { code, err } = await czmqDevice(['backup', at('configs'), '--host', url])
    deepEqual([code, readTree(at('configs'))], [1, { '127.0.0.1': 'stored' }])
    message = err
  })

  it('fails until that file is renamed as the error advises', async () => {
    const [, file = ''] = /rename it to (\S+)\. /.exec(message) ?? []
    renameSync(at('configs/127.0.0.1'), at(`configs/${file}`))
    equal((await czmqDevice(['backup', at('configs'), '--host', url])).code, 0)
    deepEqual(readTree(at('configs')), { [`127.0.0.1%3A${box.port}`]: BACKUP })
  })

  it('fails until the device has a name', async () => {
    match(message, /give this device a name/)
    writeFileSync(at('hosts.csv'), `name,url\nr1,${url}\n`)
    equal((await czmqDevice(['backup', at('configs'), '-i', at('hosts.csv')])).code, 0)
    deepEqual(readTree(at('configs')), { '127.0.0.1': 'stored', r1: BACKUP })
  })
})
