import { freePort } from '../../../../test/helpers/port.ts'
import { until } from '../../../../test/helpers/until.ts'
import { range } from '../items.ts'
import { Nats } from './nats.ts'

/** Three real NATS servers that form a JetStream cluster. */
export class Cluster implements AsyncDisposable {
  readonly servers: readonly Nats[]
  readonly #monitorPorts: readonly number[]

  private constructor(servers: readonly Nats[], monitorPorts: readonly number[]) {
    this.servers = servers
    this.#monitorPorts = monitorPorts
  }

  static async start(): Promise<Cluster> {
    const findPorts = () => Promise.all(range(3).map(() => freePort('tcp')))
    const routes = (await findPorts()).map((port) => `nats://127.0.0.1:${port}`)
    const monitorPorts = await findPorts()
    const servers = routes.map((route, index) =>
      Nats.make(
        ...['-js', '--name', `n${index}`, '-m', String(monitorPorts[index])],
        ...['--cluster_name', 'test', '--cluster', route, '--routes', routes.join()],
      ),
    )
    return new Cluster(await Promise.all(servers), monitorPorts)
  }

  /** Resolves when all servers have caught up, so that the cluster survives the loss of any one. */
  async whenHealthy(): Promise<void> {
    const isHealthy = (port: number) =>
      fetch(`http://127.0.0.1:${port}/healthz`, { signal: AbortSignal.timeout(10_000) }).then(
        async (response) => (await response.text()) !== '' && response.ok,
        () => false,
      )
    for (const port of this.#monitorPorts)
      await until(() => isHealthy(port), { timeout: 120_000, interval: 100 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.close()))
  }
}
