import { isIP } from 'node:net'
import { secret } from '../target/secret.ts'
import { isEmpty, isRecord, Literal, mapValues, Unevaluated, usable, type Values } from './values.ts'

/** The fields of a device, by the names that netmiko, nornir and Ansible have for them. If several are given, the first one counts. */
const NAMES = {
  // With a field for the address, too, that of the host has the name
  label: ['hostname', 'host'],
  name: ['name', 'inventory_hostname'],
  url: ['url'],
  host: ['ansible_ssh_host', 'ansible_host', 'ip', 'ip_address', 'host', 'hostname'],
  protocol: ['protocol', 'ansible_connection'],
  port: ['port', 'ansible_ssh_port', 'ansible_port'],
  driver: ['driver', 'platform', 'device_type', 'ansible_network_os'],
  username: ['username', 'user', 'ansible_ssh_user', 'ansible_user'],
  password: [
    'password',
    'ansible_ssh_password',
    'ansible_ssh_pass',
    'ansible_password',
    'pass',
    'passwd',
    'pwd',
  ],
  enable: [
    'enable',
    'secret',
    'enable_password',
    'enable_secret',
    'ansible_enable_pass',
    'ansible_become_pass',
    'ansible_become_password',
  ],
  secrets: ['secrets'],
  identity: ['identity', 'key_file', 'ansible_ssh_private_key_file', 'ansible_private_key_file'],
  jump: ['jump', 'jump_host', 'proxy_jump'],
  groups: ['groups', 'group'],
} satisfies Record<string, readonly string[]>

/** Columns of NetBox and of spreadsheets that are the address if they look like one. They are data, too. */
const ADDRESS =
  /^((primary|management|mgmt)_?(ip(v?[46])?(_addr(ess)?)?|address)|ipv?[46](_address)?|ip_?addr(ess)?|address)$/

export type Field = keyof typeof NAMES

const FIELDS: ReadonlyMap<string, string> = new Map(
  Object.entries(NAMES).flatMap(([field, names]) => names.map((name) => [name, field] as const)),
)
/** Also if `password` is misspelt. */
const SECRET =
  /(^|_)(pas+(w\w*|code|phrase|ord)?|pwd?|pin|psk|secret|token|community|enable|private_key|api_?key|auth_secondary)s?$/
/** A login in a URL, or the arguments of `sshpass`, as Ansible's inventories have them. */
const LOGIN = /[^\s:/@]:[^\s/@]{1,256}@|\bsshpass\b/

/** The field that a column or key means, in any letter case; null if it is data. */
export function fieldOf(name: string): string | null {
  return FIELDS.get(plain(name)) ?? null
}

/** Whether values of this name are secret. */
export function isSecretName(name: string): boolean {
  return SECRET.test(plain(name))
}

/** Whether a column may have the address of a device. */
export function isAddressName(name: string): boolean {
  return ADDRESS.test(plain(name))
}

/** NetBox and spreadsheets write addresses with the length of their network. */
export function withoutMask(host: string): string {
  const address = host.replace(/\/\d+$/, '')
  return isIP(address) ? address : host
}

/** A name without the differences of letter case, spaces and hyphens. */
export function plain(name: string): string {
  return name
    .trim()
    .toLowerCase()
    .replace(/[\s-]+/g, '_')
}

/** What an inventory says about one device. */
export class Fields {
  readonly #given: ReadonlyMap<string, unknown>
  /** All fields that are not for the login. Values with the name of a secret are secrets. */
  readonly data: Values

  constructor(fields: Values) {
    const given = Object.entries(fields).filter(([, value]) => !isEmpty(value))
    this.#given = new Map(given.map(([name, value]) => [plain(name), value]))
    const others = given.filter(([name]) => fieldOf(name) === null)
    // nornir has them in an object of their own
    const flat = others.flatMap(([name, value]) =>
      plain(name) === 'data' && isRecord(value) ? Object.entries(value) : [[name, value] as const],
    )
    this.data = Object.fromEntries(flat.map(([name, value]) => [name, dataOf(value, isSecretName(name))]))
  }

  /** Undefined if it is empty or missing, and `Unevaluated` if it is a template or encrypted. */
  get(field: Field): unknown {
    const name = NAMES[field].find((each) => this.#given.has(each))
    const value = name === undefined ? undefined : usable(this.#given.get(name))
    if (field !== 'host' || !(name === undefined || this.#isLabel(name, value))) return value
    return this.#address() ?? value
  }

  /** The value of a column or key with this plain name. */
  written(name: string): unknown {
    return usable(this.#given.get(name))
  }

  /** Without a field `name`, `host` and `hostname` may only be what the device is called. */
  #isLabel(name: string, value: unknown): boolean {
    const isAddress = typeof value === 'string' && isIP(withoutMask(value)) !== 0
    return NAMES.label.includes(name) && !this.#given.has('name') && !isAddress
  }

  /** The first such column, but IPv4 before IPv6. `address` may also be that of a building. */
  #address(): unknown {
    const found = [...this.#given].filter(
      ([name, value]) =>
        ADDRESS.test(name) && (name !== 'address' || /^[\w-]*[.:][\w.:/-]+$/.test(String(usable(value)))),
    )
    return usable((found.find(([name]) => !name.includes('6')) ?? found[0])?.[1])
  }
}

/** Many devices share the objects of their groups, so each object is converted once. */
const converted = { open: new WeakMap<object, unknown>(), hidden: new WeakMap<object, unknown>() }

function dataOf(value: unknown, isHidden: boolean): unknown {
  if (!Array.isArray(value) && !isRecord(value)) return scalarOf(value, isHidden)
  const known = isHidden ? converted.hidden : converted.open
  const made =
    known.get(value) ??
    (Array.isArray(value)
      ? value.map((each) => dataOf(each, isHidden))
      : mapValues(value, (each, name) => dataOf(each, isHidden || isSecretName(name))))
  known.set(value, made)
  return made
}

function scalarOf(written: unknown, isHidden: boolean): unknown {
  const value = usable(written)
  if (value instanceof Unevaluated || typeof value === 'boolean' || value === null) return value
  const isSecret = (written instanceof Literal && written.isSecret) || LOGIN.test(String(value))
  return isHidden || isSecret ? secret(String(value)) : value
}
