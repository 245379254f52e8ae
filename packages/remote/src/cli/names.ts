import { alignColumns } from '../../../shared/src/terminal.ts'
import type { Context } from '../client/context.ts'
import { parseTextValue } from '../interface/text-value.ts'
import {
  MAX_LEASE_MS,
  NAMESERVER,
  type NameData,
  type NameFilter,
  type NameRecord,
  type Registering,
} from '../services/nameserver-api.ts'
import { withClient } from './client.ts'
import { CommandError, UsageError } from './problems.ts'
import type { Settings } from './settings.ts'
import { isTerminal, printable, printLine, printRows, type Streams } from './streams.ts'

/** The options of the `nsc` commands, other than the shared settings in `settings.ts`. */
export interface NamesFlags {
  json?: boolean
  prefix?: string
  regex?: string
  interface?: string
  tag?: string[]
  anyTag?: string[]
  lease?: number
  data?: string
}

/** The implementation of an `nsc` command. */
export type NamesAction = (
  args: readonly string[],
  flags: NamesFlags,
  context: Context,
  show: (records: readonly NameRecord[]) => Promise<void>,
  streams: Streams,
) => Promise<void>

/** Wraps an `nsc` command with a client and a function that prints records. */
export function wrapAction(
  action: NamesAction,
): (args: readonly string[], settings: Settings, flags: NamesFlags, streams: Streams) => Promise<void> {
  return (args, settings, flags, streams) => {
    const show = async (records: readonly NameRecord[]): Promise<void> => {
      if (!flags.json) return printRows(streams, HEADINGS, records.map(toRow))
      for (const each of records) await printLine(streams, printable(JSON.stringify(each)))
    }
    return withClient(settings, streams.signal, async (context) => {
      // If the nameserver's address is `lan`, this lookup finds the nameserver on the network before the
      // action needs it
      await context.lookup(NAMESERVER)
      await action(args, flags, context, show, streams)
    })
  }
}

const HEADINGS = ['SERVICE', 'ADDRESS', 'INTERFACES', 'TAGS']

function toRow({ service, address, interfaces, metadata }: NameRecord): string[] {
  const tags = metadata.length === 0 ? [] : [`[${metadata.join(', ')}]`]
  return [service, address.join(' '), interfaces.join(' '), ...tags]
}

function toFilter(flags: NamesFlags, prefix: string | undefined = flags.prefix): NameFilter {
  const { regex, interface: name } = flags
  return {
    ...(prefix !== undefined && { prefix }),
    ...(regex !== undefined && { regex }),
    ...(name !== undefined && { interface: name }),
  }
}

/** `nsc list`: prints the services that match the filters. */
export const list: NamesAction = async ([prefix], flags, context, show) => {
  const { tag = [], anyTag } = flags
  const records = await context.list(toFilter(flags, prefix))
  const hasTags = ({ metadata }: NameRecord): boolean =>
    tag.every((each) => metadata.includes(each)) && (anyTag?.some((each) => metadata.includes(each)) ?? true)
  await show(records.filter(hasTags))
}

/** `nsc lookup`: prints a service, or all services that provide an interface. */
export const lookup: NamesAction = async ([name = ''], _, context, show) => {
  const records = await context.lookup(name)
  if (records.length === 0) throw new CommandError(`No service is called ${name} or provides it`)
  await show(records)
}

/** `nsc register`: registers a service that cannot register itself. */
export const register: NamesAction = async ([service = '', address = '', ...names], flags, context) => {
  // Default to the longest lease, because the registration is never renewed
  const { tag: metadata = [], lease = MAX_LEASE_MS, data } = flags
  const options: Registering = {
    metadata,
    lease,
    ...(data !== undefined && { data: parseTextValue(data) as NameData }),
  }
  await context.nameserver().register([address], names, service, options)
}

/** `nsc remove`: removes one service, or removes and prints all that match the filters. */
export const remove: NamesAction = async ([service], flags, context, _, streams) => {
  const filter = toFilter(flags)
  if ((service === undefined) === (Object.keys(filter).length === 0))
    throw new UsageError('nsc remove needs the name of a service, or --prefix, --regex or --interface')
  if (service !== undefined) {
    if (await context.nameserver().unregister(service)) return
    throw new CommandError(`There is no service ${service}`)
  }
  const removed = await context.nameserver().remove(filter)
  if (removed.length === 0) throw new CommandError('There is no such service')
  for (const each of removed) await printLine(streams, printable(each))
}

/** `nsc metadata`: prints the tags of a service, after replacing them if new tags are given. */
export const metadata: NamesAction = async ([service = '', ...tags], _, context, __, streams) => {
  const record =
    tags.length > 0
      ? await context.nameserver().set_metadata(service, tags)
      : (await context.lookup(service)).find((each) => each.service === service)
  if (!record) throw new CommandError(`There is no service ${service}`)
  for (const each of record.metadata) await printLine(streams, printable(each))
}

/** `nsc watch`: prints the existing services, and then every change. */
export const watch: NamesAction = async ([prefix], flags, context, _, streams) => {
  const filter = toFilter(flags, prefix)
  const isTable = isTerminal(streams) && !flags.json
  const headings = ['CHANGE', ...HEADINGS]

  // Size the columns for the services that exist now. If a longer name arrives later, only its row is
  // misaligned
  const existingRows = isTable
    ? (await context.list(filter)).map((each) => ['registered', ...toRow(each)])
    : []
  const widestCells = headings.map((heading, index) =>
    existingRows
      .map((row) => row[index] ?? '')
      .reduce((one, other) => (other.length > one.length ? other : one), heading),
  )
  const formatRow = (row: readonly string[]): string =>
    isTable ? (alignColumns([row, widestCells])[0] ?? '') : row.map(printable).join('\t')

  if (isTable) await printLine(streams, formatRow(headings))
  for await (const { type, record } of context.nameserver().watch(filter))
    await printLine(
      streams,
      flags.json ? printable(JSON.stringify({ type, record })) : formatRow([type, ...toRow(record)]),
    )
}

/** `nsc stat`: prints the nameserver's statistics as JSON. */
export const stat: NamesAction = async (_, __, context, ___, streams) => {
  await printLine(streams, JSON.stringify(await context.nameserver().stat()))
}
