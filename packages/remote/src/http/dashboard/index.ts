import type { Context } from '../../client/context.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { HttpFailure } from '../failure.ts'
import type { HealthCheck } from '../health.ts'
import { buildInstanceView, buildOverview, buildSummary } from './instance-views.ts'
import { Monitor } from './monitor.ts'
import { buildTableView } from './table-views.ts'
import type { Reply, Views } from './views.ts'

type View<Name extends keyof Views> = (query: URLSearchParams) => Views[Name]

/**
 * The routes under `/dashboard`, which the page polls. They respond from cached data, and never wait for a
 * service.
 */
export class Dashboard {
  readonly #monitor: Monitor
  readonly #views: { [Name in keyof Views]: View<Name> }

  constructor(context: Context, exposure: Exposure, health: HealthCheck) {
    this.#monitor = new Monitor(context, exposure, health)
    this.#views = {
      summary: () => null,
      instances: (query) => buildOverview(this.#monitor, query, exposure),
      instance: (query) => {
        const instance = this.#monitor.get(query.get('name') ?? '')
        return instance ? buildInstanceView(instance, exposure) : null
      },
      table: (query) => buildTableView(this.#monitor.instances, query.get('title') ?? '', query),
    }
  }

  /**
   * Returns the data of the view `name`, together with the dashboard's summary.
   *
   * @throws {@link HttpFailure} (rejects with) 404 if there is no such view.
   */
  async reply(name: string, query: URLSearchParams): Promise<Reply<keyof Views>> {
    if (!Object.hasOwn(this.#views, name)) throw new HttpFailure(404, 'The dashboard has no such view')
    await this.#monitor.noteViewer()
    const view = this.#views[name as keyof Views](query)
    return { summary: buildSummary(this.#monitor), view }
  }

  close(): Promise<void> {
    return this.#monitor.close()
  }
}
