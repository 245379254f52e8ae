// Refuses a value that would replace a protection. Lists of rules are never merged, because their order decides.

import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Command } from 'commander'
import { UsageError } from './problems.ts'
import type { Origin, SettingsLayer } from './settings.ts'

/** The advice if one list of rules replaces another. */
export const RULES_REMEDY =
  'Keep all rules in one list. Put specific rules first, because the first match applies'

const RULES_SOURCES: Record<Origin, string> = {
  file: 'the file of settings',
  environment: 'CZMQ_REMOTE_RULES',
  flag: '--rules',
}

/** Makes a command refuse two files of settings or two `--rules`, since the first may restrict access. */
export function refuseRepeatedFlags(command: Command, fileInVariable: string | undefined): void {
  const files = new Set(fileInVariable ? [resolve(fileInVariable)] : [])
  const rules = new Set<string>()
  const others = fileInVariable ? 'CZMQ_REMOTE_CONFIG and any earlier --config' : 'the earlier ones'
  command.on('option:config', (path: string) => {
    if (files.add(resolve(path)).size > 1)
      throw new UsageError(
        `The last --config would replace ${others}. Keep all settings in one file. ${RULES_REMEDY}`,
      )
  })
  command.on('option:rules', (json: string) => {
    if (rules.add(json).size > 1)
      throw new UsageError(`The last --rules would replace the earlier ones. ${RULES_REMEDY}`)
  })
}

/** Throws if the rules that take precedence omit a rule from another source. */
export function checkReplacedRules(layers: readonly SettingsLayer[]): void {
  const [applied, ...replaced] = layers.filter(({ settings }) => settings.rules).reverse()
  const lost = replaced.find(({ settings }) => !includesAll(applied?.settings.rules, settings.rules))
  if (applied && lost)
    throw new UsageError(
      `${RULES_SOURCES[applied.origin]} would replace the rules in ${RULES_SOURCES[lost.origin]}. ${RULES_REMEDY}`,
    )
}

/** Whether `applied` repeats everything in `declared`. Each is a list or a single value. */
export function includesAll(applied: unknown, declared: unknown): boolean {
  if (applied === declared) return true
  const appliedItems = [applied].flat()
  return [declared ?? []].flat().every((item) => appliedItems.some((each) => isDeepStrictEqual(each, item)))
}
