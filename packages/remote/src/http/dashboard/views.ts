// The JSON that the gateway sends to its page. The page imports these types, so this file imports nothing.

/** The states of an instance, in the order of the overview. */
export const STATES = ['down', 'failing', 'warning', 'unknown', 'checking', 'up', 'gone'] as const
export type State = (typeof STATES)[number]

/** The states that the page counts as problems. */
export const PROBLEMS: readonly State[] = ['down', 'failing', 'warning']

/** The numbers by which the overview can be sorted. */
export const MEASURES = ['rate', 'inFlight', 'errors', 'p95'] as const
export type Measure = (typeof MEASURES)[number]

/** How busy an instance or a method is. Null stands for what is not known yet. */
export interface Figures {
  /** Calls a second. */
  rate: number | null
  inFlight: number
  /** The share of failed calls in the period, from 0 to 1. */
  errors: number | null
  /** The 95th percentile of the period, in seconds. */
  p95: number | null
  /** The calls of the period. */
  calls: number
  failed: number
  /** The last seconds; if they had no calls, the latest ones that had; or else the time since the instance started. */
  period: 'recent' | 'earlier' | 'start'
}

/** A moment in a chart, `age` seconds ago. `failures` are failed calls a second. A point without values is a gap. */
export type Point = [age: number, rate?: number, failures?: number, inFlight?: number, p95?: number | null]

/** The begin of an outage. */
export interface DownSince {
  /** By the gateway's `Date.now()`. */
  at: number
  seconds: number
  /** False if the peer was already down when the gateway began to ask. */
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
  /** Whether its name was generated, so that only its interfaces say what it is. */
  isUnnamed: boolean
  interfaces: string[]
  addresses: string[]
  tags: string[]
  state: State
  /** Why it is in that state, or why it has no figures. */
  note: string
  down: DownSince | null
  /** The class and code of its most frequent recent error while it is failing; otherwise empty. */
  cause: string
  /** Whether its daemon counts calls. */
  hasMetrics: boolean
  figures: Figures | null
  history: Point[]
}

export interface OverviewView extends Slice<InstanceRow & { group?: Group }> {
  nameservers: NameserverRow[]
}

/** A part of a long list. */
export interface Slice<Row> {
  rows: Row[]
  /** The index of the first of `rows`. */
  offset: number
  /** The most rows that a slice has. */
  limit: number
  /** How many rows match the filter. */
  total: number
}

/** What every view shows. */
export interface Summary {
  /** Whether a nameserver replies. */
  hasNameserver: boolean
  states: Record<State, number>
  /** The number of nameservers whose state is a problem. */
  nameserverProblems: number
  rate: number
  failures: number
  inFlight: number
  tables: { title: string; problems: number }[]
}

export interface MethodRow {
  interface: string
  method: string
  /** Whether it counts work, which cannot be called. */
  isWork: boolean
  figures: Figures
  history: Point[]
  /** Calls since the instance started. */
  total: number
  /** Failed calls since then, by class and code. An older daemon reports no class. */
  errors: { name: string; code: string; count: number }[]
}

export interface InstanceView extends InstanceRow {
  methods: MethodRow[]
  tables: TableView[]
}

/** A value in a table. The fields of an object are pairs of a name and a text. */
export type Cell = string | number | boolean | null | [name: string, text: string][]

export interface Column {
  name: string
  unit: 'bytes' | 'seconds' | null
}

export interface TableRow {
  instance: string
  /** One for each column. */
  cells: Cell[]
  problem: string | null
}

export interface TableView extends Slice<TableRow> {
  title: string
  columns: Column[]
  /** Instances that offer this table, but whose rows are missing. */
  missing: { instance: string; reason: string }[]
}

/** The view of each route below `/dashboard`. Null if there is no instance or table of that name. */
export interface Views {
  summary: null
  instances: OverviewView
  instance: InstanceView | null
  table: TableView | null
}

export interface Reply<Name extends keyof Views> {
  summary: Summary
  view: Views[Name]
}
