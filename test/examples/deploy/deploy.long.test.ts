import assert from 'node:assert/strict'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Network } from '../../../packages/remote/test/helpers/network.ts'
import { describeWith } from '../../helpers/describe-with.ts'
import { skipUnlessLinux } from '../../helpers/linux.ts'
import { SharedClock } from '../../helpers/shared-clock.ts'
import { skipWithout } from '../../helpers/skip.ts'
import { until } from '../../helpers/until.ts'
import { Deployment } from './deployment.ts'
import { copyExample, hasTool, ROOT, readText, runTool, write } from './files.ts'
import { ADDRESSES, type Sandbox, type Unit } from './sandbox.ts'
import { composeUnits, kubernetesUnits, systemdUnits } from './units.ts'

const GATEWAY = `http://${ADDRESSES.a}:8080`
const LOAD = join(ROOT, 'test/examples/deploy/load.mjs')
const REMOTE = '/opt/czmq/node_modules/.bin/czmq-remote'

const countOrders = ({ stderr }: Sandbox): number =>
  stderr.match(/^\{.*"method":"order","caller":"gateway"/gm)?.length ?? 0

let folder: string
let key: string

/** These tests share one deployment, and stop its programs one after the other. */
function testCommands(unitsOf: (folder: string) => Unit[]): void {
  let network: Network | null = null
  let deployment: Deployment
  let clock: SharedClock | undefined
  const get = (path: string, ...options: string[]): Promise<string> =>
    deployment
      .runAsAdmin('curl', '--silent', '--write-out', '%{http_code}', ...options, GATEWAY + path)
      .succeeded()
  /**
   * Repeats a request until the response matches. Some responses change only after the gateway's next probe.
   */
  const waitForResponse = (pattern: RegExp, path: string, ...options: string[]): Promise<void> =>
    until(async () => pattern.test(await get(path, ...options)), {
      description: `${pattern} in ${path}`,
      interval: 500,
    })

  before(async function () {
    network = Network.make() ?? skipWithout(this, 'root, for network namespaces')
    network.enableLoopback()
    deployment = new Deployment({ network, folder }, unitsOf(folder))
    // Use the shared clock, because the services run with the example's timeouts and heartbeats, which would
    // expire if the machine stalled
    clock = new SharedClock()
    await deployment.start()
  })

  after(async () => {
    try {
      await deployment?.close()
    } finally {
      clock?.close()
      network?.close()
    }
  })

  it('run the services as a non-root user who cannot modify the program or the secrets', async () => {
    for (const unit of deployment.unitsOf('stock')) {
      const script = 'id -u; find / /opt/czmq /run/*/* /etc/czmq/* -maxdepth 0 -writable'
      assert.match(await deployment.run(unit, ['sh', '-c', script]).succeeded(), /^[1-9]\d*\n$/)
    }
  })

  if (unitsOf === kubernetesUnits)
    it('count a running pod as ready only if the nameservers know it', async () => {
      for (const unit of ['stock', 'engines'].flatMap((role) => deployment.unitsOf(role).slice(0, 1))) {
        const environment = {
          ...unit.environment,
          POD_NAME: 'unregistered',
          CZMQ_REMOTE_CONNECT_TIMEOUT: '5s',
        }
        const probe = deployment.run({ ...unit, environment }, unit.healthCheck ?? [])
        await assert.rejects(probe.succeeded(), /ServiceNotFound: .* is provided, but not by/)
      }
    })

  it('restart the service and the nameservers under load, and execute each call once', async () => {
    const load = deployment.runAsAdmin('node', LOAD, GATEWAY, key)
    const moreOrders = (): Promise<void> => {
      const wanted = load.stdout.length + 20
      return load.until(() => load.stdout.length >= wanted)
    }
    await moreOrders()
    for (const unit of ['stock', 'names'].flatMap((role) => deployment.unitsOf(role))) {
      await deployment.stop(unit)
      await moreOrders()
      await deployment.start([unit])
      await moreOrders()
    }
    load.endInput()
    const { length } = await load.succeeded()
    const calls = /^czmq_remote_calls_total\{.*method="order"\} [1-9]/m
    await waitForResponse(calls, '/metrics', '--oauth2-bearer', key)
    for (const unit of deployment.unitsOf('stock')) await deployment.stop(unit)
    const counts = deployment.started.map(({ sandbox }) => countOrders(sandbox))
    assert.equal(
      counts.reduce((sum, each) => sum + each),
      length,
    )
  })

  it('start a gateway that requires its API key and does not expose the engines', async () => {
    await waitForResponse(/200$/, '/health')
    assert.match(await get('/services'), /401$/)
    assert.match(await get('/call/org.czmq.engines/$meta', '--oauth2-bearer', key), /40[34]$/)
  })

  it('start nameservers that refuse a registration from an unauthorized key', async () => {
    const register = [
      'nsc',
      'register',
      '/com/example/stock/3',
      `tcp://${ADDRESSES.a}:1`,
      'com.example.stock',
    ]
    await assert.rejects(
      deployment.runAsAdmin(REMOTE, ...register, '--certificate=/admin').succeeded(),
      /AccessDenied/,
    )
  })

  it('restart a killed nameserver from its journal', async () => {
    const units = deployment.unitsOf('names').slice(0, 1)
    for (const unit of units) await deployment.sandboxOf(unit).stop('SIGKILL')
    await deployment.start(units)
  })

  it('run tasks on the engines, and stop the services with exit code 0', async () => {
    assert.equal(await deployment.runAsAdmin('node', 'squares.mjs', '/admin').succeeded(), '[ 1, 4, 9 ]\n')
    for (const unit of ['engines', 'gateway', 'names'].flatMap((role) => deployment.unitsOf(role)))
      await deployment.stop(unit)
  })
}

describe('examples/deploy', function () {
  this.timeout(300_000)

  before(function () {
    skipUnlessLinux(this)
    folder = copyExample()
    key = (JSON.parse(readText(folder, 'keys/secret/gateway.json')) as { httpKey: string }).httpKey
  })

  after(() => folder && rmSync(folder, { recursive: true, force: true }))

  describeWith('systemd-analyze', hasTool('systemd-analyze'), 'the systemd units', () => {
    it('pass systemd-analyze verify', () => {
      // It checks that the programs exist
      const units = readdirSync(join(folder, 'systemd'))
        .filter((name) => name.endsWith('.service'))
        .map((name) => [name, readText(folder, 'systemd', name).replaceAll('/opt/czmq', join(folder, 'app'))])
        .map(([name = '', text = '']) => write(join(folder, 'verify', name), text, 0o644))
      assert.equal(units.length, 4)
      assert.equal(runTool(folder, 'systemd-analyze', 'verify', ...units), '')
    })
  })

  describeWith('docker-compose', hasTool('docker-compose'), 'the Compose file', () => {
    it('passes docker compose config', () => {
      const services = runTool(folder, 'docker-compose', 'config', '--services').trim().split('\n')
      assert.deepEqual(services.sort(), ['engines', 'gateway', 'names-1', 'names-2', 'stock-1', 'stock-2'])
    })
  })

  const platforms = [
    { title: 'systemd', unitsOf: systemdUnits, tools: ['bwrap', 'curl'] },
    { title: 'Compose', unitsOf: composeUnits, tools: ['bwrap', 'curl', 'docker-compose'] },
    { title: 'Kubernetes', unitsOf: kubernetesUnits, tools: ['bwrap', 'curl', 'kubectl'] },
  ]

  for (const { title, unitsOf, tools } of platforms)
    describeWith(tools.join(', '), tools.every(hasTool), `the commands for ${title}`, () =>
      testCommands(unitsOf),
    )
})
