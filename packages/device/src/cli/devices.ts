import { Inventory, type InventoryDefaults } from '../inventory/inventory.ts'
import { secret } from '../target/secret.ts'
import { askSecret } from './ask.ts'
import { loadDrivers } from './driver-file.ts'
import { printDiagnostic, UsageError } from './ending.ts'

/** The command-line options that select devices and log in to them. */
export interface DeviceFlags {
  inventory?: string
  vaultPasswordFile?: string
  host?: string[]
  filter?: (readonly [string, string])[]
  user?: string
  askPassword?: true
  passwordEnv?: string
  askEnable?: true
  enableEnv?: string
  driver?: string
  driverFile?: string[]
  jump?: string[]
  sshConfig?: string
  legacy?: true
  encoding?: string
  timeout?: number
  connectTimeout?: number
}

/**
 * Builds the inventory that the options select.
 *
 * @throws UsageError if no device is selected
 */
export async function loadInventory(flags: DeviceFlags): Promise<Inventory> {
  const { inventory: file, host, filter = [], driverFile = [] } = flags
  if ((file === undefined) === (host === undefined))
    throw new UsageError('Select the devices with either --host or --inventory')
  for (const each of driverFile) await loadDrivers(each)
  const vault =
    flags.vaultPasswordFile === undefined ? {} : { vaultPassword: secret.file(flags.vaultPasswordFile) }
  const find = async (secrets: Secrets) => {
    const defaults = { ...toDefaults(flags), ...secrets }
    const all =
      file === undefined
        ? Inventory.of(host ?? [], { defaults })
        : await Inventory.read(file, { defaults, ...vault })
    return filter.reduce((some, [name, value]) => some.filter({ [name]: value }), all)
  }
  // Check the selection with empty passwords first, to avoid prompting when no device matches
  const found = await find(await collectSecrets(flags, async () => ''))
  for (const warning of found.warnings) printDiagnostic(warning)
  const wanted = filter.map((pair) => pair.join('=')).join(' and ')
  if ([...found].length === 0)
    throw new UsageError(filter.length > 0 ? `No device has ${wanted}` : `${file} has no devices`)
  return flags.askPassword || flags.askEnable ? find(await collectSecrets(flags, askSecret)) : found
}

function toDefaults(flags: DeviceFlags): InventoryDefaults {
  const { user: username, driver, jump, sshConfig, legacy, encoding, timeout, connectTimeout } = flags
  const given = Object.entries({
    username,
    driver,
    jump,
    sshConfig,
    legacy,
    encoding,
    timeout,
    connectTimeout,
  })
  return Object.fromEntries(given.filter(([, value]) => value !== undefined))
}

type Secrets = Pick<InventoryDefaults, 'password' | 'secrets'>

async function collectSecrets(flags: DeviceFlags, ask: typeof askSecret): Promise<Secrets> {
  const fromEnvironment = (name: string | undefined) => (name === undefined ? undefined : secret.env(name))
  const password = flags.askPassword
    ? secret(await ask('Password', '--password-env'))
    : fromEnvironment(flags.passwordEnv)
  const enable = flags.askEnable
    ? secret(await ask('Enable password', '--enable-env'))
    : fromEnvironment(flags.enableEnv)
  return { ...(password && { password }), ...(enable && { secrets: { enable } }) }
}
