/**
 * The entry in a daemon's `data` that names the interface whose method `tables` describes the service. The dashboard of
 * the HTTP gateway shows these tables.
 *
 * @example
 * ```ts
 * const daemon = await Daemon.start({ address, nameserver, data: { [TABLES]: 'com.foo.queue' } })
 * daemon.provide('com.foo.queue', { tables: () => [{ title: 'Queues', rows: [{ name: 'mail', waiting: 3 }] }] })
 * ```
 */
export const TABLES = 'org.czmq.tables'

/** A table that a service offers about itself. */
export interface Table {
  /** Tables with the same title are shown as one, whichever instances offer them. */
  title: string
  /**
   * The names of the fields are the headings of the columns. A string in the field `problem` marks its row, and the
   * instance.
   */
  rows: readonly Readonly<Record<string, unknown>>[]
  /** The units of the columns whose numbers are not plain counts. */
  units?: Readonly<Record<string, 'bytes' | 'seconds'>>
}

/** What the interface that {@link TABLES} names must have. */
export interface TablesApi {
  /** Called every few seconds while the dashboard is open, so it should only report what the service already knows. */
  tables(): Table[] | Promise<Table[]>
}
