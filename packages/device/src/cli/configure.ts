import { templateWith } from '../config/template.ts'
import type { ConfigureOptions } from '../device/options.ts'
import type { Reply } from '../device/reply.ts'
import type { Entry } from '../inventory/entry.ts'
import { fieldValue } from '../inventory/filter.ts'
import type { Outcome } from '../inventory/run.ts'
import { Unevaluated } from '../inventory/values.ts'
import { devicesOf } from './devices.ts'
import { failed, type Result } from './result.ts'
import { type OutputFlags, workOn } from './run.ts'

export interface ConfigureFlags extends OutputFlags, Pick<ConfigureOptions, 'onError' | 'confirm' | 'save'> {
  diff?: true
}

/** `configure`: sends the lines of a file, in which `${site}` is the value of that field of the inventory; or compares them. */
export async function configure(file: string, flags: ConfigureFlags): Promise<void> {
  const fill = templateWith(file)
  const inventory = await devicesOf(flags)
  // A value that is missing for the last device is found before the first one is changed
  const usable = [...inventory].filter(({ error }) => error === undefined)
  const lines = new Map(usable.map((entry) => [entry.name, fill((name) => valueFor(entry, name))]))
  const linesFor = ({ name }: Entry) => lines.get(name) ?? []
  if (flags.diff) return workOn(inventory, (device, entry) => device.diff(linesFor(entry)), difference, flags)
  const { onError, confirm, save } = flags
  const options = {
    ...(onError !== undefined && { onError }),
    ...(confirm !== undefined && { confirm }),
    ...(save !== undefined && { save }),
  }
  await workOn(
    inventory,
    (device, entry, signal) => device.configure(linesFor(entry), { ...options, signal }),
    change,
    flags,
  )
}

function valueFor(entry: Entry, name: string): unknown {
  const value = fieldValue(entry, name)
  const unevaluated = [value].flat().find((each) => each instanceof Unevaluated)
  if (unevaluated) throw new Error(`${name} of ${entry.name} ${unevaluated.reason}`)
  if (value === undefined) throw new Error(`there is no value for ${name} of ${entry.name}`)
  return value
}

function difference({ device, value, error }: Outcome<string[]>): Result {
  if (error) return failed(device, error)
  return {
    device,
    text: value.join('\n'),
    rows: null,
    failure: null,
    json: { device, ok: true, lines: value },
  }
}

function change({ device, value, error }: Outcome<Reply[]>): Result {
  if (error) return failed(device, error)
  const refused = value.filter(({ ok }) => !ok).map(({ command, text }) => `${command.trim()}: ${text}`)
  const ok = refused.length === 0
  const replies = value.map((reply) => ({ command: reply.command, ok: reply.ok, text: reply.text }))
  return {
    device,
    text: ok ? `${value.length} ${value.length === 1 ? 'line' : 'lines'} sent` : refused.join('\n'),
    rows: null,
    failure: ok ? null : `${refused.length} of ${value.length} lines were refused`,
    json: { device, ok, replies },
  }
}
