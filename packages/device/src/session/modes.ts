import { quote } from '../common/text.ts'

/**
 * A mode of a device's command line. It is recognised by its prompt, even if it was entered by a command that
 * is not in `to`.
 */
export interface Mode {
  /**
   * The end of the prompt, such as `%h#`, where `%h` is the device's name. A regular expression may match
   * anywhere in the prompt.
   */
  prompt: string | RegExp
  /**
   * Matches the line above the prompt, such as `(ex)[/configure]`, if only that line distinguishes this mode.
   */
  above?: RegExp
  /** The commands that lead directly to other modes, by target mode. */
  to?: Readonly<Record<string, string | Step>>
  /** Whether commands run in a POSIX-like shell, which reports exit statuses. */
  shell?: boolean
}

/** A command that leads to another mode. */
export interface Step {
  send: string
  /** The name of the secret for the password that the device may ask for. */
  secret?: string
  /** A command to send first, such as `exit all`, if the step works only at the top level. */
  first?: string
}

/** A step, and the mode that it leads to. */
export interface Way extends Step {
  readonly to: string
}

/** The default pattern for a device's name, used unless the device has shown a name with other characters. */
const NAME = '[\\w.@-]+'
/** Devices truncate long names in some prompts, but keep at least this many characters. */
const CUT = 12
/** The number of characters of a name that are compared. */
const LONGEST = 64
/** The number of names for which compiled patterns are cached. All devices of a driver share the cache. */
const MAX_KEPT = 1000

/** The modes of a driver, as a graph. */
export class Modes {
  readonly #modes: ReadonlyMap<string, Mode>
  readonly #stepsWithSecret: readonly (Way & { from: string })[]
  readonly #kept = new Map<string, readonly (readonly [mode: string, pattern: RegExp])[]>()

  constructor(modes: Readonly<Record<string, Mode>> = {}) {
    this.#modes = new Map(Object.entries(modes))
    this.#stepsWithSecret = this.names
      .flatMap((from) => this.#waysFrom(from).map((way) => ({ ...way, from })))
      .filter(({ secret }) => secret !== undefined)
  }

  get names(): readonly string[] {
    return [...this.#modes.keys()]
  }

  /** Returns whether a state is a mode. A driver without modes has the single mode `exec`. */
  has(state: string): boolean {
    return state === 'other' || (this.#modes.size === 0 ? state === 'exec' : this.#modes.has(state))
  }

  /** Whether any mode is a shell. */
  get hasShell(): boolean {
    return this.names.some((mode) => this.isShell(mode))
  }

  /** Returns whether any step leads to this mode. */
  leadsTo(mode: string): boolean {
    return [...this.#modes.values()].some(({ to = {} }) => Object.hasOwn(to, mode))
  }

  isShell(mode: string): boolean {
    return this.#modes.get(mode)?.shell === true
  }

  /**
   * Returns the mode that a prompt belongs to, and the device name in the prompt. The `known` name is tried
   * first.
   *
   * @param above the line above the prompt
   */
  of(prompt: string, known: string | null, above = ''): { mode: string; name: string | null } | null {
    for (const name of known === null ? [NAME, '\\S+'] : [beginning(known), NAME]) {
      const found = this.#matches(prompt, name)
      const test = ({ mode }: { mode: string }) => this.#modes.get(mode)?.above?.test(above)
      const best = found.find((each) => test(each) === true) ?? found.find((each) => test(each) === undefined)
      if (best !== undefined) return { mode: best.mode, name: best.match.groups?.name ?? known }
    }
    return null
  }

  /** Returns whether a line is a mode's prompt with the given device name. */
  knows(line: string, name: string | null): boolean {
    return name !== null && this.#matches(line, beginning(name)).length > 0
  }

  /** Returns whether a line is a mode's prompt with any name, and has no other word before it. */
  isPrompt(line: string): boolean {
    return this.#matches(line, NAME).some(
      ({ match }) => !/[\s<]/.test(line.slice(0, match.index)) && line[0] !== ' ',
    )
  }

  #matches(prompt: string, name: string): { mode: string; match: RegExpExecArray }[] {
    return this.#patterns(name).flatMap(([mode, pattern]) => {
      const match = pattern.exec(prompt.trim())
      return match === null ? [] : [{ mode, match }]
    })
  }

  /** Returns the prompt patterns of all modes, with `name` substituted for `%h`. */
  #patterns(name: string): readonly (readonly [mode: string, pattern: RegExp])[] {
    const kept = this.#kept.get(name)
    if (kept !== undefined) return kept
    const made = [...this.#modes].map(([mode, { prompt }]) => [mode, patternOf(prompt, name)] as const)
    if (this.#kept.size >= MAX_KEPT) this.#kept.clear()
    this.#kept.set(name, made)
    return made
  }

  /**
   * Returns the name of the secret for a step that the user typed as a command, even if abbreviated, as in
   * `en`.
   */
  secretOf(command: string): string | null {
    const typed = command.trim()
    const isStep = ({ send, from }: { send: string; from: string }) =>
      send === typed || (typed.length > 1 && send.startsWith(typed) && !this.isShell(from))
    return this.#stepsWithSecret.find(isStep)?.secret ?? null
  }

  /** Returns the shortest path between two modes, or null if there is none. */
  path(from: string, to: string): readonly Way[] | null {
    const paths = new Map<string, readonly Way[]>([[from, []]])
    // Iterating over a Map also visits the entries added during the loop
    for (const [mode, path] of paths) {
      if (mode === to) return path
      for (const way of this.#waysFrom(mode)) if (!paths.has(way.to)) paths.set(way.to, [...path, way])
    }
    return null
  }

  /** Explains why a mode cannot be reached, and what to do. */
  adviceFor(from: string, to: string): string {
    const mode = JSON.stringify(to)
    if (this.names.length === 0)
      return `The mode ${mode} cannot be entered, because the driver has no modes. Set the driver for this kind of device`
    if (!this.#modes.has(to)) return `There is no mode ${mode}. The driver has: ${this.names.join(', ')}`
    if (from === 'other')
      return `The mode ${mode} cannot be entered, because the driver does not know the present prompt`
    return `The driver has no way from the mode ${from} to ${to}`
  }

  #waysFrom(mode: string): readonly Way[] {
    return Object.entries(this.#modes.get(mode)?.to ?? {}).map(([to, step]) =>
      typeof step === 'string' ? { to, send: step } : { to, ...step },
    )
  }
}

function patternOf(prompt: string | RegExp, name: string): RegExp {
  const source = typeof prompt === 'string' ? `${quote(prompt.trim())}$` : prompt.source
  const flags = typeof prompt === 'string' ? '' : prompt.flags
  return new RegExp(source.replace('%h', `(?<![\\w.@-])(?<name>${name})`), flags)
}

/** Returns a pattern that matches a name, even if it is truncated. */
function beginning(name: string): string {
  const rest = [...name.slice(CUT, LONGEST)].reduceRight(
    (inner, letter) => `(?:${quote(letter)}${inner})?`,
    name.length > LONGEST ? '\\S*' : '',
  )
  return quote(name.slice(0, CUT)) + rest
}
