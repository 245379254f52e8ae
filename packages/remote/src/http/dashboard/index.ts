import type { Context } from '../../client/context.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { HttpFailure } from '../failure.ts'
import type { HealthCheck } from '../health.ts'
import { buildInstanceView, buildOverview, buildSummary, listDownCallees } from './instance-views.ts'
import { Monitor } from './monitor.ts'
import { KeptSnapshots, type Snapshot } from './snapshots.ts'
import { buildTableView } from './table-views.ts'
import type { Reply, Views } from './views.ts'

type View<Name extends keyof Views> = (snapshot: Snapshot, query: URLSearchParams) => Views[Name]

/**
 * The routes under `/dashboard`, which the page polls. They respond from cached data, and never wait for a
 * service.
 */
export class Dashboard {
  readonly #monitor: Monitor
  readonly #snapshots = new KeptSnapshots()
  readonly #views: { [Name in keyof Views]: View<Name> }

  constructor(context: Context, exposure: Exposure, health: HealthCheck) {
    this.#monitor = new Monitor(context, exposure, health)
    this.#views = {
      callees: (snapshot, query) => listDownCallees(snapshot, query, exposure),
      instances: (snapshot, query) => buildOverview(snapshot, query, exposure),
      instance: ({ instances }, query) => {
        const instance = instances.find(({ record }) => record.service === query.get('name'))
        return instance ? buildInstanceView(instance, exposure) : null
      },
      table: ({ instances }, query) => buildTableView(instances, query.get('title') ?? '', query),
    }
  }

  /**
   * Returns the data of the view `name`, together with the dashboard's summary. The query's `snapshot` is
   * `new` to keep the current state, or the id of a state that was kept.
   *
   * @throws {@link HttpFailure} (rejects with) 404 if there is no such view; 410 if the snapshot was dropped.
   */
  async reply(name: string, query: URLSearchParams): Promise<Reply<keyof Views>> {
    if (!Object.hasOwn(this.#views, name)) throw new HttpFailure(404, 'The dashboard has no such view')
    const requested = query.get('snapshot')
    if (requested === null || requested === 'new') await this.#monitor.noteViewer()
    const id = requested === 'new' ? this.#snapshots.add(this.#monitor) : requested
    const snapshot = id === null ? this.#monitor : this.#snapshots.get(id)

    const view = this.#views[name as keyof Views](snapshot, query)
    return { summary: buildSummary(snapshot), view, ...(id !== null && { snapshot: id }) }
  }

  close(): Promise<void> {
    this.#snapshots.clear()
    return this.#monitor.close()
  }
}
