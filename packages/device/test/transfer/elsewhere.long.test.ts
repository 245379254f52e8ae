import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Nameserver } from '@czmq/remote'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { czmqDevice } from '../bed/command.ts'
import { type FileServer, HAS_FILE_SERVER, startFileServer } from '../bed/file-server.ts'
import { testFolder } from '../bed/folder.ts'

describeWith('sshd', HAS_FILE_SERVER, 'files', () => {
  const { path, remove } = testFolder()
  const [content, image, copy] = [randomBytes(3_000_001), join(path, 'image'), join(path, 'copy')]
  let server: FileServer
  let flags: string[]
  before(async () => {
    server = await startFileServer('sftp')
    writeFileSync(image, content)
    const { identity, knownHosts } = server.place
    writeFileSync(join(path, 'config'), `IdentityFile ${identity}\nUserKnownHostsFile ${knownHosts}\n`)
    flags = ['--ssh-config', join(path, 'config')]
  })
  after(async () => {
    await server.stop()
    remove()
  })

  it('are copied through an agent', async () => {
    const nameserver = `ipc://${path}/names`
    await using _names = await Nameserver.start({ address: nameserver, grace: 10 })
    const inventory = Inventory.of([{ ...server.place, name: 'web1', driver: 'linux' }])
    await using _agent = await Agent.start({ nameserver, address: `ipc://${path}/agent`, devices: inventory })
    await using context = new Context({ nameserver })
    const host = devices(context).get('web1')
    let last = 0
    const progress = ({ bytes }: { bytes: number }) => {
      last = bytes
    }
    match((await host.upload(image, './', { progress })).checksum ?? '', /^sha256:/)
    equal(last, content.length)
    equal((await host.download('image', copy, { protocol: 'scp' })).protocol, 'scp')
    await rejects(host.download('none', copy), {
      name: 'TransferFailed',
      device: 'web1',
      message: /No such file/,
    })
    const stop = () => {
      throw new RangeError('enough')
    }
    await rejects(host.download('image', copy, { progress: stop }), RangeError)
    ok(readFileSync(copy).equals(content))
  })

  it('are uploaded by czmq-device, with a progress bar on a terminal', async () => {
    const args = ['upload', image, 'one', '--host', `${server.place.url}/linux`, ...flags]
    const { code, out } = await czmqDevice(args, { terminal: true })
    match(out, /\[[#-]{20}\] \d+%.*3000001 bytes copied by SFTP, verified by sha256:/s)
    equal(code, 0)
    equal((await czmqDevice(['upload', `${image}.none`, 'a', '--host', server.place.url])).code, 2)
  })

  it('are downloaded by czmq-device into one folder per device, even if a device name contains ".."', async () => {
    const hosts = join(path, 'hosts.json')
    writeFileSync(join(server.home, 'log'), 'text')
    writeFileSync(hosts, JSON.stringify(['../a', '..'].map((name) => ({ name, url: server.place.url }))))
    const { code, out, err } = await czmqDevice([
      'download',
      'log',
      join(path, 'all'),
      '-i',
      hosts,
      '--json',
      ...flags,
    ])
    deepEqual([code, err], [0, ''])
    const files: string[] = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).local)
    deepEqual(
      files.map((file) => readFileSync(file, 'utf8')),
      ['text', 'text'],
    )
    equal(readdirSync(join(path, 'all')).length, 2)
    equal((await czmqDevice(['download', 'none', copy, '--host', server.place.url, ...flags])).code, 1)
  })
})
