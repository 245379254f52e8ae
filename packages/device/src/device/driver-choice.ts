import type { Configuration } from '../config/configuration.ts'
import {
  allDrivers,
  backupOf,
  behaviourOf,
  configurationOf,
  findDriver,
  keyOf,
  transferOf,
} from '../drivers/registry.ts'
import type { Backup, Driver } from '../drivers/types.ts'
import type { Behaviour } from '../session/behaviour.ts'
import type { Session } from '../session/session.ts'
import type { Transfer } from '../transfer/types.ts'

const AUTODETECT = 'autodetect'

/** A driver, with what it has of those that it extends. */
export interface Profile {
  readonly name: string
  /** The names by which templates are found: the one that the user gave, then the driver's name and its aliases. */
  readonly platforms: readonly string[]
  readonly behaviour: Behaviour
  readonly configuration: Configuration | null
  readonly backup: Backup | null
  readonly transfer: Transfer | null
  /** It has modes, and none of them is treated as a shell. */
  readonly hidesShell: boolean
}

/** The driver of one device. With `autodetect`, and with a driver that has variants, the first login decides. */
export class DriverChoice {
  profile: Profile
  readonly #platform: string
  #driver: Driver
  #isAutomatic: boolean
  #isSettled = false

  /** @throws DriverNotFound */
  constructor(name: string, platform: string = name) {
    this.#platform = platform
    this.#driver = findDriver(name)
    this.#isAutomatic = keyOf(name) === AUTODETECT
    this.profile = profileOf(this.#driver, platform)
    if (this.#isAutomatic) this.profile = withAllLogins(this.profile)
  }

  get isFinal(): boolean {
    return this.#isSettled || (!this.#isAutomatic && this.#driver.variants === undefined)
  }

  /** The name with which a session that begins now can be played again. */
  get name(): string {
    return this.#isAutomatic ? AUTODETECT : this.#driver.name
  }

  /** @param recorded the driver of a transcript, which has the commands of a detection only if that is `autodetect` */
  async settle(session: Session, detect: () => Promise<string>, recorded = AUTODETECT): Promise<void> {
    if (this.#isAutomatic) this.#driver = findDriver(recorded === AUTODETECT ? await detect() : recorded)
    const { prompt } = session.position
    const variant = Object.entries(this.#driver.variants ?? {}).find(([, each]) => prompt.search(each) >= 0)
    if (variant !== undefined) this.#driver = findDriver(variant[0])
    this.profile = profileOf(this.#driver, this.#platform)
    this.#isAutomatic = false
    this.#isSettled = true
  }
}

/** The index of ntc-templates has netmiko's spelling, in lower case and mostly without an ending for the protocol. */
function namesOfPlatform(platform: string): string[] {
  const key = keyOf(platform)
  return key === AUTODETECT ? [] : [platform, key]
}

function profileOf(driver: Driver, platform: string): Profile {
  const behaviour = behaviourOf(driver)
  const { modes } = behaviour
  return {
    name: driver.name,
    platforms: [...new Set([...namesOfPlatform(platform), driver.name, ...(driver.aliases ?? [])])],
    behaviour,
    configuration: configurationOf(driver),
    backup: backupOf(driver),
    transfer: transferOf(driver),
    hidesShell: modes.names.length > 0 && !modes.hasShell,
  }
}

/** A device has to let us in before it can be recognised, so the questions at the login of any recognisable device are answered. */
function withAllLogins(profile: Profile): Profile {
  const rules = allDrivers()
    .flatMap(({ detect, rules: own = {} }) => (detect === undefined ? [] : Object.values(own)))
    .filter((rule) => rule.when instanceof RegExp && [rule.in].flat().includes('login'))
  return { ...profile, behaviour: { ...profile.behaviour, rules: [...profile.behaviour.rules, rules] } }
}
