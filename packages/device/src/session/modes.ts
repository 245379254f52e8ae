import { quote } from '../common/text.ts'

/** What a device is in. Its prompt shows it, also if another command than those in `to` has led there. */
export interface Mode {
  /** The end of the prompt, where `%h` is the name of the device: `%h#`. A pattern may match anywhere in it. */
  prompt: string | RegExp
  /** The line above the prompt, if only that tells this mode from another one: `(ex)[/configure]`. */
  above?: RegExp
  /** The modes that one command leads to. */
  to?: Readonly<Record<string, string | Step>>
  /** Commands run in a shell like that of POSIX, which has exit statuses. */
  shell?: boolean
}

/** A command that leads to another mode. */
export interface Step {
  send: string
  /** The name of the secret for the password that the device may ask for. */
  secret?: string
  /** A command that is sent before, if the step only works at the top level: `exit all`. */
  first?: string
}

/** A step, and the mode that it leads to. */
export interface Way extends Step {
  readonly to: string
}

/** What names of devices are made of, unless a device has shown another one. */
const NAME = '[\\w.@-]+'
/** Devices cut long names in the prompts of some modes, but leave so many letters. */
const CUT = 12
/** So many letters of a name are compared. */
const LONGEST = 64
/** All devices of a driver share the patterns, which are kept for at most this many names. */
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

  /** Is this state a mode? Without modes, there is one: `exec`. */
  has(state: string): boolean {
    return state === 'other' || (this.#modes.size === 0 ? state === 'exec' : this.#modes.has(state))
  }

  /** Do commands run in a shell in one of the modes? */
  get hasShell(): boolean {
    return this.names.some((mode) => this.isShell(mode))
  }

  /** Does a step lead to this mode? */
  leadsTo(mode: string): boolean {
    return [...this.#modes.values()].some(({ to = {} }) => Object.hasOwn(to, mode))
  }

  isShell(mode: string): boolean {
    return this.#modes.get(mode)?.shell === true
  }

  /**
   * The mode that has this prompt, and the device's name in it. If a name is known already, it comes first.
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

  /** Is this the prompt of a mode, with the name that the device has? */
  knows(line: string, name: string | null): boolean {
    return name !== null && this.#matches(line, beginning(name)).length > 0
  }

  /** Is this the prompt of a mode, whatever name it has? No other word may stand before it. */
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

  /** The prompts, with a pattern for the name in them. */
  #patterns(name: string): readonly (readonly [mode: string, pattern: RegExp])[] {
    const kept = this.#kept.get(name)
    if (kept !== undefined) return kept
    const made = [...this.#modes].map(([mode, { prompt }]) => [mode, patternOf(prompt, name)] as const)
    if (this.#kept.size >= MAX_KEPT) this.#kept.clear()
    this.#kept.set(name, made)
    return made
  }

  /** The secret for a step that was typed as a command, also if it is abbreviated: `en`. */
  secretOf(command: string): string | null {
    const typed = command.trim()
    const isStep = ({ send, from }: { send: string; from: string }) =>
      send === typed || (typed.length > 1 && send.startsWith(typed) && !this.isShell(from))
    return this.#stepsWithSecret.find(isStep)?.secret ?? null
  }

  /** The shortest way, or null if there is none. */
  path(from: string, to: string): readonly Way[] | null {
    const paths = new Map<string, readonly Way[]>([[from, []]])
    // The loop also visits what is added in it
    for (const [mode, path] of paths) {
      if (mode === to) return path
      for (const way of this.#waysFrom(mode)) if (!paths.has(way.to)) paths.set(way.to, [...path, way])
    }
    return null
  }

  /** Why there is no way to a mode, and what to do. */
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

/** A pattern for a name or at least its first letters. */
function beginning(name: string): string {
  const rest = [...name.slice(CUT, LONGEST)].reduceRight(
    (inner, letter) => `(?:${quote(letter)}${inner})?`,
    name.length > LONGEST ? '\\S*' : '',
  )
  return quote(name.slice(0, CUT)) + rest
}
