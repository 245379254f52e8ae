import type { Configuration } from '../config/configuration.ts'
import {
  allDrivers,
  backupOf,
  behaviourOf,
  configurationOf,
  findDriver,
  lacksRemarks,
  normalizeDriverName,
  transferOf,
} from '../drivers/registry.ts'
import type { Backup, Driver } from '../drivers/types.ts'
import { Command } from '../session/analysis.ts'
import type { Behaviour } from '../session/behaviour.ts'
import type { Session } from '../session/session.ts'
import type { Limits } from '../session/terminal.ts'
import type { Transfer } from '../transfer/types.ts'
import { detect } from './detect.ts'

const AUTODETECT = 'autodetect'

/** A driver with its inherited fields resolved. */
export interface Profile {
  readonly name: string
  /**
   * The names under which templates are looked up: the user's platform name, then the driver's name and
   * aliases.
   */
  readonly platforms: readonly string[]
  readonly behaviour: Behaviour
  readonly configuration: Configuration | null
  readonly backup: Backup | null
  readonly transfer: Transfer | null
  /**
   * Whether the driver has modes, none of which is a shell. Such a driver needs the device's own prompt, so
   * the session must not replace a shell's prompt.
   */
  readonly needsOwnPrompt: boolean
  /**
   * Whether this is a user's driver that declares no `remarks` (patterns for harmless messages) of its own.
   */
  readonly lacksRemarks: boolean
}

/**
 * Selects the driver of one device. With `autodetect`, or a driver that has variants, the first login
 * decides.
 */
export class DriverChoice {
  profile: Profile
  isFinal: boolean
  readonly #platform: string
  #driver: Driver
  #isAutomatic: boolean

  /**
   * Looks up the driver to use for the first login.
   *
   * @throws DriverNotFound if the name is unknown
   */
  constructor(name: string, platform: string = name) {
    this.#platform = platform
    this.#driver = findDriver(name)
    this.#isAutomatic = normalizeDriverName(name) === AUTODETECT
    this.isFinal = !this.#isAutomatic && this.#driver.variants === undefined
    this.profile = buildProfile(this.#driver, platform)
    if (this.#isAutomatic) this.profile = addAllLoginRules(this.profile)
  }

  /** The driver name to record in a transcript, so that a session starting now can be replayed. */
  get name(): string {
    return this.#isAutomatic ? AUTODETECT : this.#driver.name
  }

  /**
   * Selects the final driver after the login, and applies that driver to the session.
   *
   * @param recorded the driver named in a replayed transcript. Detection runs only if it is `autodetect`,
   *   because other transcripts do not contain the detection commands
   */
  async finalize(session: Session, limits: Limits, recorded = AUTODETECT): Promise<void> {
    if (this.#isAutomatic)
      this.#driver = findDriver(recorded === AUTODETECT ? await detectDriver(session, limits) : recorded)
    const { prompt } = session.position
    const variant = Object.entries(this.#driver.variants ?? {}).find(([, each]) => prompt.search(each) >= 0)
    if (variant !== undefined) this.#driver = findDriver(variant[0])
    this.profile = buildProfile(this.#driver, this.#platform)
    this.#isAutomatic = false
    this.isFinal = true
    session.use(this.profile.behaviour)
  }
}

export function detectDriver({ runner, position }: Session, limits: Limits): Promise<string> {
  return detect((command) => runner.run(new Command(command), limits), position)
}

/**
 * Returns the spellings of a platform name to look up in the ntc-templates index: as given, and normalised.
 * The index uses netmiko's names, which are lower case and mostly have no protocol suffix.
 */
function listPlatformSpellings(platform: string): string[] {
  const key = normalizeDriverName(platform)
  return key === AUTODETECT ? [] : [platform, key]
}

function buildProfile(driver: Driver, platform: string): Profile {
  const behaviour = behaviourOf(driver)
  const { modes } = behaviour
  return {
    name: driver.name,
    platforms: [...new Set([...listPlatformSpellings(platform), driver.name, ...(driver.aliases ?? [])])],
    behaviour,
    configuration: configurationOf(driver),
    backup: backupOf(driver),
    transfer: transferOf(driver),
    needsOwnPrompt: modes.names.length > 0 && !modes.hasShell,
    lacksRemarks: lacksRemarks(driver),
  }
}

/**
 * Adds the login rules of all detectable drivers, because the login has to succeed before detection can run.
 */
function addAllLoginRules(profile: Profile): Profile {
  const rules = allDrivers()
    .flatMap((driver) => (driver.detect === undefined ? [] : Object.values(driver.rules ?? {})))
    .filter((rule) => rule.when instanceof RegExp && [rule.in].flat().includes('login'))
  return { ...profile, behaviour: { ...profile.behaviour, rules: [...profile.behaviour.rules, rules] } }
}
