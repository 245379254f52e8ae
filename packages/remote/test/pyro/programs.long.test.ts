import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { Nameserver } from '../../src/index.ts'
import { PyroClient, PyroGateway } from '../../src/pyro.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Program, startTypeScript } from '../helpers/programs.ts'
import type { Lab } from './lab.ts'
import { describeWithPyro, PYTHON, Python } from './python.ts'

const ROOT = join(import.meta.dirname, '../..')
const LONG_TIMEOUTS = { timeout: 60_000, connectTimeout: 60_000 }

describeWithPyro('interoperation with Pyro5', () => {
  const { also, daemon, context } = useFixtures()
  const folder = freshFolder()
  const node = (file: string, ...args: string[]): Program => also(startTypeScript(join(ROOT, file), args))
  const page = readFileSync(join(ROOT, 'docs/python.md'), 'utf8')

  it('the Python examples appear verbatim in the documentation', () => {
    for (const each of ['examples/laser.py', 'examples/stock_client.py'])
      assert(
        page.includes(`<!-- ${each} -->\n\`\`\`python\n${readFileSync(join(ROOT, each), 'utf8')}\`\`\``),
        each,
      )
  })

  it('the example program and the CLI can call a Python daemon', async () => {
    const uri = await also(new Program(PYTHON, [join(ROOT, 'examples/laser.py'), '0'])).readLine()
    const program = node('examples/calls-python.ts', uri)
    for (const line of ['moved to 3.0, fast: True', '0', '0.5']) assert.equal(await program.readLine(), line)
    assert.equal(await program.waitForExit(), 0)
    const command = node('src/cli/main.ts', 'call', uri, 'move', '--named', 'to=2', 'fast=true')
    assert.equal(await command.readLine(), '"moved to 2, fast: True"')
    assert.equal(await command.waitForExit(), 0)
  })

  it("Python calls a service through 'czmq-remote pyro', and Pyro's nsc lists the service", async () => {
    const { address } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    assert.equal(await node('examples/service.ts', address).readLine(), 'the service is ready')
    const gateway = node('src/cli/main.ts', 'pyro', '--nameserver', address, '--pyro-port', '0')
    const [, port = ''] =
      /^the gateway is at PYRO:Pyro\.NameServer@127\.0\.0\.1:(\d+)$/.exec(await gateway.readLine()) ?? []
    const env = { ...process.env, PYRO_NS_HOST: '127.0.0.1', PYRO_NS_PORT: port }
    const run = async (...args: string[]): Promise<string> =>
      (await promisify(execFile)(PYTHON, args, { env })).stdout
    assert.equal(await run(join(ROOT, 'examples/stock_client.py')), '42\n42\n')
    assert(
      (await run('-m', 'Pyro5.nsc', 'list')).includes(
        `com.foo.stock --> PYRO:com.foo.stock@127.0.0.1:${port}`,
      ),
    )
    gateway.process.kill('SIGTERM')
    assert.equal(await gateway.waitForExit(), 0)
  })

  it('PyroClient reports a daemon that has no free workers or has exited', async () => {
    const python = also(new Python())
    const pyro = also(new PyroClient(LONG_TIMEOUTS))
    const local = await python.run(`serve(Lab(), unixsocket='${join(folder(), 'socket')}')`)
    assert.equal(await pyro.proxy<Lab>(local).add(1), 11)
    const uri = await python.run('api.config.THREADPOOL_SIZE = api.config.THREADPOOL_SIZE_MIN = 1; serve()')
    const lab = pyro.proxy<Lab>(uri)
    await lab.count()
    await assert.rejects(pyro.proxy<Lab>(uri).count(), { name: 'Busy', message: /: no free workers/ })
    await assert.rejects(lab.run('os._exit(0)'), { name: 'ConnectionLost' })
    await python.waitForExit()
    await assert.rejects(lab.count(), { name: 'ServiceNotAvailable' })
  })

  it('PyroClient and PyroGateway report that Pyro4 is unsupported', async () => {
    const python = also(new Python())
    const uri = await python.run("import Pyro4; started(Pyro4.Daemon('127.0.0.1')).uriFor('Pyro.Daemon')")
    await assert.rejects(also(new PyroClient(LONG_TIMEOUTS)).proxy<Lab>(uri).count(), {
      name: 'ServiceNotAvailable',
      message: /Pyro4/,
    })
    const gateway = also(await PyroGateway.start({ context: context({ nameserver: 'inproc://unused' }) }))
    await python.expect(`Pyro4.Proxy('${gateway.uri('any')}').count()`, /rejected: This is a Pyro5 daemon/)
  })

  it('a connection that sends no handshake times out, and does not block other callers of the gateway', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const { port } = also(await PyroGateway.start({ context: context({ nameserver }), maxConnections: 1 }))
    const silent = connect(port, '127.0.0.1').resume()
    const ended = once(silent, 'close')
    await once(silent, 'connect')
    await also(new Python()).expect(`api.locate_ns('127.0.0.1', ${port}).ping()`, 'None')
    await ended
  })

  it('TLS with client certificates works in both directions', async () => {
    const [keyFile, certFile] = [join(folder(), 'key.pem'), join(folder(), 'cert.pem')]
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=test'.split(' ')
    const files = ['-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', keyFile, '-out', certFile]
    execFileSync(join(PYTHON, '../openssl'), [...request, ...files], { stdio: 'ignore' })
    const own = { key: readFileSync(keyFile), cert: readFileSync(certFile), ca: readFileSync(certFile) }
    const server = { ...own, requestCert: true }
    const python = also(new Python())
    const uri = await python.run(`c = api.config; c.SSL = c.SSL_REQUIRECLIENTCERT = True
c.SSL_SERVERCERT = c.SSL_CLIENTCERT = c.SSL_CACERTS = '${certFile}'
c.SSL_SERVERKEY = c.SSL_CLIENTKEY = '${keyFile}'
serve()`)
    const lab = also(new PyroClient({ ...LONG_TIMEOUTS, tls: own, callbacks: { tls: server } })).proxy<Lab>(
      uri,
    )
    assert.equal(await lab.run('value.call(1)', (n: number) => n + 1), 2)

    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const service = await daemon({ nameserver })
    service.provide('com.foo.teller', { tell: (listener: (n: number) => unknown) => listener(3) })
    await service.registered
    const gateway = also(await PyroGateway.start({ context: context({ nameserver }), tls: server }))
    await python.expect(`proxy('${gateway.uri('com.foo.teller')}').tell(served(Listener()))`, '3')
    for (const options of [{ tls: { ca: own.ca } }, { tls: { key: own.key, cert: own.cert } }, {}]) {
      const refused = also(new PyroClient({ ...LONG_TIMEOUTS, ...options })).proxy<Lab>(
        gateway.uri('com.foo.teller'),
      )
      await assert.rejects(refused.count(), { name: 'ServiceNotAvailable' })
    }
  })
})
