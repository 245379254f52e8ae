import { deepEqual, doesNotMatch, equal, match, rejects, throws } from 'node:assert/strict'
import { chmodSync, closeSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { whileClosesFail } from '../../../../test/helpers/failing-close.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { type Device, device, type Place, secret } from '../../src/index.ts'
import { type BoxOptions, type CommandContext, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'
import { startPasswordServer } from '../bed/passwords.ts'
import { itNeeding, SSH_LOGIN } from '../bed/programs.ts'

const { path, remove } = testFolder()
const servers: { stop(): Promise<void> }[] = []
const openDevices: Device[] = []

async function trackServer<T extends { stop(): Promise<void> }>(starting: Promise<T>): Promise<T> {
  const server = await starting
  servers.push(server)
  return server
}

function createDevice(place: Place | string): Device {
  const made = device(place)
  openDevices.push(made)
  return made
}

async function closeAll(): Promise<void> {
  await Promise.all(openDevices.splice(0).map((each) => each.close()))
  await Promise.all(servers.splice(0).map((each) => each.stop()))
}

const box = (options: Partial<BoxOptions> = {}) => trackServer(startBox({ prompt: 'r1# ', ...options }))

describe('the events of a device', () => {
  afterEach(closeAll)

  it('report the states of a session in order', async () => {
    const { port } = await box({ login: { user: 'ada', password: 'lovelace' } })
    const host = createDevice(`telnet://ada:lovelace@127.0.0.1:${port}`)
    const states: string[] = []
    host.rules.set('user', { in: 'login', when: /Username: $/, send: 'ada', to: 'asked' })
    host.rules.set('password', {
      in: 'asked',
      when: /Password: $/,
      send: { secret: 'password' },
      to: 'login',
    })
    const stop = host.on('state', (state) => states.push(state))
    await host('version')
    await host.close()
    deepEqual(states, [
      'connecting',
      'telnet, not encrypted',
      ...['login', 'asked', 'login', 'learning', 'exec', 'closed'],
    ])
    stop()
    await host('version')
    equal(states.length, 8)
  })

  it('report received text without secrets, including unsolicited text', async () => {
    const { port } = await box({ login: { user: 'ada', password: 'lovelace' } })
    const host = createDevice(`telnet://ada:lovelace@127.0.0.1:${port}`)
    let output = ''
    const logged = new Promise<void>((resolve) => {
      host.on('output', (text) => {
        output += text
        if (output.includes('changed state to up')) resolve()
      })
    })
    await host('log lovelace')
    await logged
    match(output, /Username: ada\r\nPassword: <password>\r\n/)
    match(output, /r1# log <password>\r\n/)
    doesNotMatch(output, /lovelace/)
  })

  it('mask a secret that is cut off by the end of the session, and so does error.screen', async () => {
    const half = ({ say, end }: CommandContext) => {
      say('the password is lovel')
      end()
      // No prompt follows
      return new Promise(() => {})
    }
    const { port } = await box({ login: { user: 'ada', password: 'lovelace' }, commands: { half } })
    const host = createDevice(`telnet://ada:lovelace@127.0.0.1:${port}`)
    let output = ''
    host.on('output', (text) => {
      output += text
    })
    await rejects(host('half'), { name: 'ConnectionLost', screen: 'half\nthe password is <password>' })
    match(output, /the password is <password>$/)
  })

  itNeeding(SSH_LOGIN, 'show a shell\'s prompt as "$ " in the output', async () => {
    const { port } = await trackServer(startPasswordServer())
    const place = { url: `ssh://ada:lovelace@127.0.0.1:${port}`, knownHosts: join(path, 'known') }
    const host = createDevice({ ...place, identity: '/dev/null' })
    await host.open()
    let output = ''
    host.on('output', (text) => {
      output += text
    })
    await host('echo a')
    equal(output, 'echo a\r\na\r\n$ ')
  })

  it('do not break the session if a listener throws', async () => {
    const warnings: unknown[] = []
    const listen = (warning: unknown) => warnings.push(warning)
    process.on('warning', listen)
    const { port } = await box()
    const host = createDevice(`telnet://127.0.0.1:${port}`)
    host.on('output', () => {
      throw new Error('a mistake')
    })
    const rejects = () => Promise.reject(new Error('another mistake'))
    Reflect.apply(host.on, host, ['state', rejects])
    match(await host('version'), /^Version 1/)
    await new Promise(setImmediate)
    process.off('warning', listen)
    match(String(warnings), /Error: a mistake/)
    match(String(warnings), /Error: another mistake/)
  })

  it('cannot be subscribed to with an unknown name or without a listener', () => {
    const host = device('telnet://127.0.0.1')
    throws(() => Reflect.apply(host.on, host, ['data', () => {}]), {
      name: 'TypeError',
      message: /no event "data"/,
    })
    throws(() => Reflect.apply(host.on, host, ['state']), { name: 'TypeError', message: /not a function/ })
  })
})

describe('a transcript of a device', () => {
  afterEach(closeAll)
  after(remove)

  it('has mode 0600, holds several sessions without secrets, and can be replayed', async () => {
    const { port } = await box({ login: { user: 'ada', password: 'lovelace' } })
    const file = join(path, 'box.txt')
    writeFileSync(file, '# What r1 said\n')
    chmodSync(file, 0o644)
    const host = createDevice(`telnet://ada:lovelace@127.0.0.1:${port}`)
    host.record(file)
    const [version, log] = [await host('version'), await host('log lovelace')]
    await host.close()
    await host('page')
    await host.close()
    const text = readFileSync(file, 'utf8')
    equal(statSync(file).mode & 0o777, 0o600)
    equal(text.match(/^=== telnet:\/\/ada@127\.0\.0\.1:\d+\/common, \d{4}-/gm)?.length, 2)
    match(text, /^[\d:.]{12} < Password: \n[\d:.]{12} > <password>$/m)
    doesNotMatch(text, /lovelace/)
    // The prompt was learned with one return in each session
    equal(text.match(/^\S+ > $/gm)?.length, 2)

    const replayed = createDevice(`replay://${file}`)
    deepEqual([await replayed('version'), await replayed('log lovelace')], [version, log])
    deepEqual([await replayed('page'), await replayed('version')], ['one\ntwo\nthree', version])
  })

  it('hides a secret from a command only if the device has asked for it', async () => {
    const { port } = await box({ login: { user: 'ada', password: 'lovelace' } })
    const file = join(path, 'unread.txt')
    const host = createDevice({
      url: `telnet://ada@127.0.0.1:${port}`,
      password: secret.command('echo lovelace'),
      secrets: { enable: secret.command('echo tulip'), su: secret('rose') },
    })
    host.record(file)
    await host('log lovelace tulip rose')
    match(readFileSync(file, 'utf8'), /< log <password> tulip <su>$/m)
  })

  it('begins with the prompt if record() is called during a session', async () => {
    const { port } = await box()
    const file = join(path, 'open.txt')
    const host = createDevice(`telnet://127.0.0.1:${port}`)
    await host('version')
    host.record(file)
    await host('version')
    match(readFileSync(file, 'utf8'), /^=== .*\n\S+ < r1# \n\S+ > version\n\S+ < version\n/)
  })

  it('that cannot be written makes record() and commands fail with TranscriptFailed', async () => {
    const { port, typed } = await box()
    const host = createDevice(`telnet://127.0.0.1:${port}`)
    throws(() => host.record(join(path, 'missing', 'file')), { name: 'TranscriptFailed', message: /ENOENT/ })
    await host('version')
    if (!isLinux) return
    host.record('/dev/null')
    throws(() => host.record(path), { name: 'TranscriptFailed' })
    await host('version')
    try {
      host.record('/dev/full')
    } catch {
      // Its first line is the prompt
    }
    await rejects(host('version'), { name: 'TranscriptFailed', message: /ENOSPC/ })
    await rejects(host('version'), { name: 'TranscriptFailed', message: /ENOSPC/ })
    equal(typed.filter((line) => line === 'version').length, 2)
  })

  it('that fails to close causes a warning, and the next session touches no other file', async () => {
    const [file, report] = [join(path, 'full.txt'), join(path, 'report.txt')]
    const host = createDevice(`telnet://127.0.0.1:${(await box()).port}`)
    host.record(file)
    const [warning] = await collectWarnings(() => whileClosesFail(file, () => host.open().then(host.close)))
    const descriptors = Array.from({ length: 8 }, () => openSync(report, 'a'))
    await host('version')
    await host.close()
    equal(readFileSync(report, 'utf8'), '')
    for (const each of descriptors) closeSync(each)
    match(readFileSync(file, 'utf8'), /> version\n/)
    equal(warning?.code, 'CZMQ_DEVICE_NOT_RECORDED')
    match(warning.message, /full\.txt may be incomplete: ENOSPC/)
  })

  it('can be recorded by only one device at a time', async () => {
    const { port } = await box()
    const file = join(path, 'shared.txt')
    const [one, other] = [
      createDevice(`telnet://127.0.0.1:${port}`),
      createDevice(`telnet://127.0.0.1:${port}`),
    ]
    one.record(file)
    await one('version')
    one.record(file)
    throws(() => other.record(file), { name: 'TranscriptFailed', message: /its own file/ })
    await one.close()
    other.record(file)
    await other('version')
  })

  it('fails to replay, with an explanation, if it is missing, malformed or has other commands', async () => {
    const file = join(path, 'short.txt')
    await rejects(createDevice('replay:///nowhere/r1.txt')('id'), {
      name: 'TranscriptFailed',
      message: /ENOENT/,
    })
    writeFileSync(file, 'r1#\n')
    await rejects(createDevice(`replay://${file}`)('id'), {
      name: 'TranscriptFailed',
      message: /line 1 does not begin/,
    })
    writeFileSync(file, '< r1# \n> \n< \n< r1# \n> show clock\n< show clock\n< 12:00\n< r1# \n')
    const host = createDevice(`replay://${file}`)
    equal(await host('show clock'), '12:00')
    await rejects(host('show version'), {
      name: 'TranscriptFailed',
      message: /^"show version" was typed at "r1# ", .* replies to "", "show clock"\.$/,
    })
  })

  itNeeding(SSH_LOGIN, 'can record and replay a shell', async () => {
    const { port } = await trackServer(startPasswordServer())
    const file = join(path, 'shell.txt')
    const host = createDevice({
      url: `ssh://ada:lovelace@127.0.0.1:${port}`,
      knownHosts: join(path, 'known'),
      identity: '/dev/null',
    })
    host.record(file)
    const work = async (device: Device) => {
      const all = [await device.run('false'), await device.run('printf "a b"'), await device.run('exit')]
      return all.map(({ text, status }) => [text, status])
    }
    const results = await work(host)
    deepEqual(results.slice(0, 2), [
      ['', 1],
      ['a b', 0],
    ])
    deepEqual(await work(createDevice(`replay://${file}`)), results)
    match(readFileSync(file, 'utf8'), /^=== ended by the device$/m)
  })
})

describeWith('FRRouting', HAS_FRR, 'a transcript of a router', () => {
  const { path, remove } = testFolder()
  afterEach(closeAll)
  after(remove)

  it('replays the modes of the router', async () => {
    const { port } = await trackServer(startRouter())
    const file = join(path, 'router.txt')
    const secrets = { enable: secret('zebrapw') }
    const router = createDevice({ url: `telnet://:zebra@127.0.0.1:${port}/frr`, secrets })
    router.record(file)
    const work = async (device: Device) => [
      await device('enable'),
      await device('configure terminal\nip route 10.9.0.0/16 Null0\nend'),
      await device('show running-config'),
      String(await device('bogus').catch((error: unknown) => error)),
    ]
    const results = await work(router)
    match(results[2] ?? '', /^ip route 10\.9\.0\.0\/16 Null0$/m)
    doesNotMatch(readFileSync(file, 'utf8'), /zebra(?!\.)/)
    const hidden = results.map((each) =>
      each.replaceAll('zebrapw', '<enable>').replaceAll('zebra', '<password>'),
    )
    deepEqual(await work(createDevice({ url: `replay://${file}`, driver: 'frr' })), hidden)
  })
})

describe('a replay', () => {
  const folder = freshFolder()

  // busybox and fish 4 send such sequences after each prompt
  it('recognises a prompt whether or not its escape sequences had arrived before the next command', async () => {
    const file = join(folder(), 'transcript')
    const login = ['< r1#\\e[6n', '>', '<', '< r1#\\e[6n']
    const withoutSequence = ['> one', '< one', '< 1', '< r1#']
    const withLateSequence = ['> two', '< \\e[6ntwo', '< 2', '< r1#\\e[6n']
    writeFileSync(file, [...login, ...withoutSequence, ...withLateSequence].join('\n'))
    await using host = device(`replay://${file}`)
    deepEqual([await host('two'), await host('one'), await host('one')], ['2', '1', '1'])
  })
})
