import { InvalidInventory } from '../../target/errors.ts'
import { Fields } from '../fields.ts'
import type { Row } from '../source.ts'
import { isEmpty, Unevaluated, usable, type Values } from '../values.ts'
import { jumpOf, optionsOf, wordsIn } from './ssh-arguments.ts'

/** Maps ssh options to device fields. */
const OPTIONS = { user: 'username', port: 'port', identityfile: 'identity' } as const

/**
 * Converts a host's variables to fields. Only variables with the prefix `ansible_` affect the login, because
 * a plain `port` may belong to a web server.
 */
export function rowOf(name: string, variables: Values): Pick<Row, 'fields' | 'jump'> {
  const entries = Object.entries(variables).filter(([key]) => key !== 'ansible_group_priority')
  const [own = {}, data] = [true, false].map((isOwn) =>
    Object.fromEntries(entries.filter(([key]) => /^ansible_/i.test(key) === isOwn)),
  )
  try {
    const { fields, ...way } = sshOf(own)
    return { fields: { ...own, ...fields, data }, ...way }
  } catch (error) {
    if (!(error instanceof InvalidInventory)) throw error
    return { fields: { ...own, data }, jump: new InvalidInventory(`${name}: ${error.message}`) }
  }
}

/**
 * Extracts fields and jump hosts from the ssh arguments. Ansible passes `ansible_ssh_args` first, then the
 * user, port and key variables, then the other arguments.
 */
function sshOf(own: Values): Pick<Row, 'fields' | 'jump'> {
  const words = (...names: string[]) => names.flatMap((name) => wordsIn(textOf(own, name)))
  const proxy = textOf(own, 'ansible_libssh_proxy_command') || textOf(own, 'ansible_paramiko_proxy_command')
  const first = words('ansible_ssh_args')
  const all = [
    ...proxyArguments(proxy),
    ...first,
    ...words('ansible_ssh_common_args', 'ansible_ssh_extra_args'),
  ]
  if (all.length === 0) return { fields: {} }
  const [early, options, given] = [optionsOf(first), optionsOf(all), new Fields(own)]
  const fields = Object.fromEntries(
    Object.entries(OPTIONS).map(([key, field]) => [
      field,
      early.get(key) ?? (given.get(field) === undefined ? options.get(key) : undefined),
    ]),
  )
  const user = fields.username ?? given.get('username')
  const { jump, port = fields.port } = jumpOf(options, typeof user === 'string' ? user : undefined)
  return {
    fields: { ...fields, port, ssh_config_file: options.get('config') },
    ...(jump.length > 0 && { jump }),
  }
}

/**
 * Converts a proxy command to ssh arguments. Ansible's documentation writes it both with and without `-o
 * ProxyCommand=`.
 */
function proxyArguments(command: string): string[] {
  if (command === '') return []
  return command.startsWith('-') ? wordsIn(command) : ['-o', `ProxyCommand=${command}`]
}

function textOf(values: Values, name: string): string {
  const value = usable(values[name])
  if (!(value instanceof Unevaluated)) return isEmpty(value) ? '' : String(value).trim()

  throw new InvalidInventory(`${name} ${value.reason}. Write its value, or set this in ~/.ssh/config`)
}
