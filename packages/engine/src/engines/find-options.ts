import type { Identity } from 'czmq'
import { MAX_TIMER_MS } from '../../../shared/src/duration.ts'
import type { OptionNames } from '../common/option-names.ts'
import { checkStartOptions, START_OPTIONS, type StartOptions } from './start.ts'

/** The options of {@link Engines.find}. `command`, `env` and `cwd` apply on the hosts. */
export interface FindOptions extends StartOptions {
  /** The total number of engines; by default all that the hosts offer. */
  count?: number | undefined
  /** The addresses of the nameservers where hosts register, with their public keys: `tcp://n0:2012#<key>`. */
  nameserver: string | readonly string[]
  /** This program's certificate, including its secret key, or the path to it. */
  certificate?: Identity | undefined
  /** Uses only hosts that have all these tags. */
  tags?: readonly string[] | undefined
  /**
   * A name under which several programs share engines. These engines keep running, with their variables, when
   * no program uses them.
   */
  session?: string | undefined
  /**
   * How long to wait for a host to accept this program, in milliseconds; 5000 by default. `Engines.find`
   * waits this long for the first host. If all hosts leave later, tasks wait this long for a new host.
   */
  connectTimeout?: number | undefined
  /**
   * The reconnect grace period in milliseconds; 1000 by default. If a host stays disconnected for longer, its
   * engines count as dead.
   */
  patience?: number | undefined
}

const FIND_OPTIONS: OptionNames<FindOptions> = {
  ...{ nameserver: true, certificate: true, tags: true, session: true, connectTimeout: true, patience: true },
  ...START_OPTIONS,
}

/**
 * Validates the options of `Engines.find`.
 *
 * @throws TypeError or RangeError if an option is invalid
 */
export function checkFindOptions(options: FindOptions): void {
  checkStartOptions(options, FIND_OPTIONS)
  const { nameserver, tags = [], session, connectTimeout = 0, patience = 0 } = options

  if (
    [nameserver].flat().length === 0 ||
    [nameserver].flat().some((each) => typeof each !== 'string' || each === '')
  )
    throw new TypeError(
      "nameserver must be the address of a nameserver, such as 'tcp://n0:2012#<public key>'",
    )
  if (!Array.isArray(tags) || tags.some((tag) => typeof tag !== 'string'))
    throw new TypeError("tags must be a list of strings, such as ['gpu']")

  if (session !== undefined && (typeof session !== 'string' || session === ''))
    throw new TypeError('session must be a non-empty string')
  if (
    session !== undefined &&
    (options.maxTasks !== undefined || options.maxMemory !== undefined || options.spin)
  )
    throw new TypeError(
      'The engines of a session cannot have maxTasks, maxMemory or spin, because other programs use them, too',
    )

  for (const [name, value] of Object.entries({ connectTimeout, patience }))
    if (!(value >= 0 && value <= MAX_TIMER_MS))
      throw new RangeError(`${name} must be a number of milliseconds, not ${value}`)
}
