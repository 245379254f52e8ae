import type { ClusterInfo, ConsumerInfo, StreamState } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { freePort } from '../../../../../test/helpers/port.ts'
import { until } from '../../../../../test/helpers/until.ts'
import { range } from '../../items.ts'
import { Nats } from '../nats.ts'

/** A stream as one server has stored it. */
export interface StreamDetail {
  name: string
  state: StreamState
  cluster?: ClusterInfo
  consumer_detail?: ConsumerInfo[]
}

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
      Nats.makeNew(
        ...['-js', '--name', `n${index}`, '-m', String(monitorPorts[index])],
        ...['--cluster_name', 'test', '--cluster', route, '--routes', routes.join()],
      ),
    )
    return new Cluster(await Promise.all(servers), monitorPorts)
  }

  /** Resolves when all servers have caught up, so that the cluster survives the loss of any one. */
  async whenHealthy(): Promise<void> {
    for (const index of this.servers.keys()) await this.#whenServerIsHealthy(index)
  }

  async #whenServerIsHealthy(index: number): Promise<void> {
    let answer = ''
    const isHealthy = async (): Promise<boolean> => {
      try {
        const response = await this.#fetch(index, 'healthz')
        answer = await response.text()
        return response.ok
      } catch (error) {
        answer = String(error)
        return false
      }
    }
    const options = { timeout: 120_000, interval: 100, description: `the health of the server n${index}` }
    await until(isHealthy, options).catch((error: Error) => {
      throw new Error(`${error.message}. Its last answer: ${answer}`)
    })
  }

  /** Connects to any server that responds. */
  connect(): Promise<NatsConnection> {
    return connect({ servers: this.servers.map(({ address }) => address), timeout: 10_000 })
  }

  /** Resolves to a server's own copies of the streams, which the API reports only for the leader. */
  async listStreams(index: number): Promise<StreamDetail[]> {
    const response = await this.#fetch(index, 'jsz?consumers=true')
    const report = (await response.json()) as { account_details?: { stream_detail?: StreamDetail[] }[] }
    return report.account_details?.flatMap((account) => account.stream_detail ?? []) ?? []
  }

  #fetch(index: number, path: string): Promise<Response> {
    const url = `http://127.0.0.1:${this.#monitorPorts[index]}/${path}`
    return fetch(url, { signal: AbortSignal.timeout(10_000) })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.close()))
  }
}
