import { deepEqual, equal, match } from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { Nameserver } from '@czmq/remote'
import { Certificate } from 'czmq'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'

describe('czmq-device agent', () => {
  const { path, remove } = testFolder()
  const [nameserver, address] = [`ipc://${path}/names`, `ipc://${path}/agent`]
  const args = ['agent', '--host', 'sw1.example.org', '--nameserver', nameserver]
  let names: Nameserver
  before(async () => {
    names = await Nameserver.start({ address: nameserver, grace: 10 })
  })
  after(async () => {
    await names.close()
    remove()
  })

  it('prints its address once it is registered, and exits with 0 on Ctrl-C', async () => {
    const { out, err, code } = await czmqDevice([...args, '--address', address, '--service', '/agent/rome'], {
      typed: [['is at', 'Ctrl-C']],
    })
    deepEqual([out, err, code], [`/agent/rome is at ${address}\n`, '', 0])
  })

  it('requires --allow-exposed if all users can read the secret key file', async () => {
    const certificate = `${path}/mounted`
    await Certificate.generate().save(certificate)
    chmodSync(`${certificate}_secret`, 0o444)
    const secured = [...args, '--address', `${address}2`, '--certificate', certificate]
    match((await czmqDevice(secured)).err, /--allow-exposed/)
    const { err, code } = await czmqDevice([...secured, '--allow-exposed'], { typed: [['is at', 'Ctrl-C']] })
    deepEqual([err, code], ['', 0])
  })

  it('refuses to listen on TCP without access control', async () => {
    const { err, code } = await czmqDevice([...args, '--address', 'tcp://127.0.0.1:*'])
    match(err, /^czmq-device: Anybody could connect to tcp:\/\/127\.0\.0\.1:\* and use the devices\./)
    equal(code, 2)
  })
})
