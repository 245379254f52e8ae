// The JSON that the gateway sends to its page. The page imports these types, so this file imports nothing.

/** The states of an instance, in the order of the overview. */
export const STATES = ['down', 'failing', 'warning', 'unknown', 'checking', 'up', 'gone'] as const
export type State = (typeof STATES)[number]

/** The states that are always problems. */
export const PROBLEM_STATES: readonly State[] = ['down', 'failing', 'warning']

/** The numbers by which the overview can be sorted. */
export const MEASURES = ['rate', 'inFlight', 'errors', 'p95'] as const
export type Measure = (typeof MEASURES)[number]

/** The load of an instance or a method. Null means not known yet. */
export interface Figures {
  /** Calls per second. */
  rate: number | null
  /** Failed calls per second. */
  failureRate: number | null
  inFlight: number
  /** How many of the calls in flight have timed out. */
  overdue: number
  /** The share of failed calls in the period, from 0 to 1. */
  errors: number | null
  /** The 95th percentile of the call durations, in seconds. */
  p95: number | null
  /**
   * The period that `p95` covers. Daemons do not report the durations of their last calls. So if the gateway did not
   * poll during those calls, it is the whole time for which the instance was `unpolled`, or since its `start`.
   */
  p95Period: Figures['period'] | 'unpolled' | 'start'
  /** If `p95Period` is `unpolled`, the seconds since it began. */
  unpolledSince: number
  /** The number of calls in the period. */
  calls: number
  failed: number
  /**
   * The figures cover the ten seconds up to the last call. These are `recent` if that call was in the last ten
   * seconds, and otherwise `earlier`.
   */
  period: 'recent' | 'earlier'
  /** The seconds since the last call. */
  age: number
}

/**
 * A point in a chart, `age` seconds ago. `failures` is failed calls per second. A point without values marks
 * a gap.
 */
export type Point = [age: number, rate?: number, failures?: number, inFlight?: number, p95?: number | null]

/** The start of an outage. */
export interface DownSince {
  /** A value of the gateway's `Date.now()`. */
  at: number
  seconds: number
  /**
   * Whether `at` is the real start of the outage. False if the peer was already down when polling started.
   */
  isExact: boolean
}

export interface NameserverRow {
  address: string
  state: State
  note: string
  down: DownSince | null
  /** In seconds. */
  uptime: number | null
  peers: { total: number; connected: number } | null
}

/** The instances that provide an interface. */
export interface Group {
  interface: string
  instances: number
  healthy: number
}

/** A row of the overview. */
export interface InstanceRow {
  name: string
  /**
   * Whether the name was generated automatically. Such a name means nothing to users, who can recognise the
   * instance only by its interfaces.
   */
  isUnnamed: boolean
  interfaces: string[]
  addresses: string[]
  tags: string[]
  state: State
  /** Whether the instance counts as a problem, which depends on more than its state. */
  isProblem: boolean
  /** A sentence that explains the state, or why there are no figures. */
  note: string
  down: DownSince | null
  /** A sentence about recent restarts; otherwise empty. */
  restartNote: string
  /** In seconds; null if the instance does not reply, or if its start is not known. */
  uptime: number | null
  /** If the instance is failing, the class and code of its most frequent recent error; otherwise empty. */
  cause: string
  /** Whether the instance's daemon collects call metrics. */
  hasMetrics: boolean
  figures: Figures | null
  history: Point[]
}

export interface OverviewView extends Slice<InstanceRow & { group?: Group }> {
  nameservers: NameserverRow[]
}

/** One page of a long list. */
export interface Slice<Row> {
  rows: Row[]
  /** The index of the first row in the whole list. */
  offset: number
  /** The page size. */
  limit: number
  /** How many rows match the filter. */
  total: number
}

/** The totals that are shown in every view. */
export interface Summary {
  /** Whether at least one nameserver replied to the last health check. */
  hasNameserver: boolean
  states: Record<State, number>
  /** The number of instances that are in one of the `PROBLEM_STATES`, may have crashed, or are missed. */
  instanceProblems: number
  /** The number of instances that are missed: they are gone, and no other provides one of their interfaces. */
  missed: number
  /** The number of nameservers in one of the `PROBLEM_STATES`. */
  nameserverProblems: number
  rate: number
  failures: number
  inFlight: number
  tables: { title: string; problems: number }[]
}

export interface MethodRow {
  interface: string
  method: string
  /** Whether the row counts work items, such as tasks (see `WorkMetrics`), instead of calls to a method. */
  isWork: boolean
  figures: Figures
  history: Point[]
  /** Calls since the instance started. */
  total: number
  /** Failed calls since the instance started, by class and code. */
  errors: { name: string; code: string; count: number }[]
}

export interface InstanceView extends InstanceRow {
  methods: MethodRow[]
  tables: TableView[]
}

/** A table cell. An object is represented as pairs of field name and text. */
export type Cell = string | number | boolean | null | [name: string, text: string][]

export interface Column {
  name: string
  unit: 'bytes' | 'seconds' | null
}

export interface TableRow {
  instance: string
  /** One cell for each column. */
  cells: Cell[]
  problem: string | null
}

/** Why the rows of an instance are not shown. */
export interface Gap {
  reason: string
  /** False if the gateway has only asked for the rows, and has no reply yet. */
  isProblem: boolean
}

export interface TableView extends Slice<TableRow> {
  title: string
  columns: Column[]
  /** Instances that offer this table, but whose rows are not current. */
  missing: (Gap & { instance: string })[]
}

/**
 * The response type of each route under `/dashboard`. Null means that no instance or table has the requested
 * name.
 */
export interface Views {
  /** The instances to which a call would go, if all of them are down; otherwise, none. */
  callees: Pick<InstanceRow, 'name' | 'down'>[]
  instances: OverviewView
  instance: InstanceView | null
  table: TableView | null
}

export interface Reply<Name extends keyof Views> {
  summary: Summary
  view: Views[Name]
  /** The id of the kept state that the reply shows, if the page is paused. */
  snapshot?: string
}
