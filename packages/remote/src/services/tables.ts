/**
 * The key in a daemon's `data` that names an interface with a `tables` method. The dashboard of the HTTP
 * gateway shows the tables that this method returns.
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
   * The rows, whose field names become the column headings. If a row has a string in its `problem` field, the
   * dashboard marks the row and the instance as having a problem.
   */
  rows: readonly Readonly<Record<string, unknown>>[]
  /** The units of the columns whose numbers are not plain counts. */
  units?: Readonly<Record<string, 'bytes' | 'seconds'>>
}

/** The methods that the interface named by {@link TABLES} must have. */
export interface TablesApi {
  /**
   * Returns the tables. It is called every few seconds while the dashboard is open, so it should return only
   * data that is already at hand.
   */
  tables(): Table[] | Promise<Table[]>
}
