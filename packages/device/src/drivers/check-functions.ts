import { mistakesOfFields } from './check-configuration.ts'
import { type Mistake, mistakesOfLine, mistakesOfPattern } from './check-rules.ts'
import type { Backup, DriverData } from './types.ts'

/** Validates a driver's `checks`, `backup`, `detect` and `variants`, and its references to modes. */
export function* mistakesOfFunctions(data: DriverData, modes: readonly string[]): Iterable<Mistake> {
  const { checks = [], backup, detect, variants = {}, configuration } = data
  for (const [index, each] of checks.entries()) {
    yield* mistakesOfFields(`checks[${index}]`, each, ['command', 'success', 'failure'])
    yield* mistakesOfPatterns(`checks[${index}]`, { command: null, ...(each as object) })
  }
  if (backup !== undefined) yield* mistakesOfBackup(backup)
  if (detect !== undefined) {
    yield* mistakesOfFields('detect', detect, ['command', 'output', 'prompt'])
    yield* mistakesOfLine('detect.command', detect.command)
    yield* mistakesOfPatterns('detect', { output: detect.output ?? null, prompt: detect.prompt })
  }
  yield* mistakesOfPatterns('variants', variants)
  const named = {
    'backup.mode': backup?.mode,
    'configuration.saveIn': configuration?.saveIn,
    'configuration.commitIn': configuration?.commitIn,
  }
  for (const [field, mode] of Object.entries(named))
    if (mode !== undefined && !modes.includes(mode))
      yield [field, `is not a mode. Valid modes: ${modes.join(', ')}`]
}

function* mistakesOfBackup(backup: Backup): Iterable<Mistake> {
  yield* mistakesOfFields('backup', backup, [
    'commands',
    'mode',
    'begin',
    'end',
    'omissions',
    'withheld',
    'volatile',
    'secrets',
  ])
  const { commands, begin, end, omissions = [], withheld = [], volatile = [], secrets = [] } = backup
  if (!Array.isArray(commands) || commands.length === 0)
    return yield ['backup.commands', 'is not a list of commands']
  for (const [index, each] of commands.entries()) yield* mistakesOfLine(`backup.commands[${index}]`, each)
  yield* mistakesOfPatterns('backup', { begin, end })
  for (const [field, patterns] of Object.entries({ omissions, withheld, volatile }))
    for (const [index, each] of patterns.entries())
      yield* mistakesOfPattern(`backup.${field}[${index}]`, each)
  for (const [index, each] of secrets.entries()) {
    const field = `backup.secrets[${index}]`
    if (each instanceof RegExp) yield* mistakesOfPattern(field, each)
    else yield* mistakesOfPatterns(field, { within: each?.within ?? null, secret: each?.secret ?? null })
  }
}

/** Validates each field as a pattern, skipping those that are undefined. */
function* mistakesOfPatterns(name: string, fields: Readonly<Record<string, unknown>>): Iterable<Mistake> {
  for (const [field, each] of Object.entries(fields))
    if (each !== undefined) yield* mistakesOfPattern(`${name}.${field}`, each)
}
