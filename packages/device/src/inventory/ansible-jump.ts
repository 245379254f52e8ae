import { InvalidInventory } from '../target/errors.ts'
import { wordsOf } from './words.ts'

/** The options of ssh that have a value. */
const WITH_VALUE = 'BDEFIJLOPQRSWbceilmopw'
const WAY_OUT =
  'Name the jump host in ansible_ssh_common_args as "-J user@host", or set this in ~/.ssh/config'

/**
 * The hosts on the way that arguments of ssh name, as Ansible's inventories have them: `-J ada@gate`, `-o ProxyJump=ada@gate`, or the older
 * `-o ProxyCommand="ssh -W %h:%p ada@gate"`. Undefined if they name none.
 *
 * @throws InvalidInventory if they connect through another program: without it, the device could not be reached, or another one would be
 */
export function jumpIn(args: string): string | undefined {
  if (!/-\w*J|Proxy(Jump|Command)/i.test(args)) return undefined
  if (/\{\{.*\}\}/s.test(args))
    throw new InvalidInventory(
      `the arguments of ssh are a template, which only Ansible evaluates. ${WAY_OUT}`,
    )
  // As for ssh itself, the first one counts
  for (const [name, value] of optionsOf(wordsIn(args)).options) {
    const [, key = '', setting = ''] = /^\s*(\w+)(?:\s*=\s*|\s+)(.*)$/s.exec(name === 'o' ? value : '') ?? []
    const jump = name === 'J' ? value : key.toLowerCase() === 'proxyjump' ? setting : undefined
    if (jump !== undefined) return jump.toLowerCase() === 'none' ? undefined : jump
    if (key.toLowerCase() === 'proxycommand')
      return setting.toLowerCase() === 'none' ? undefined : forwarderOf(setting)
  }
  return undefined
}

/** The host that forwards the connection for `ssh -W`, after those on the way to it. */
function forwarderOf(command: string): string {
  const [program = '', ...args] = wordsIn(command).filter((word, index) => index > 0 || word !== 'exec')
  const { options, host } = optionsOf(args)
  const { W: target = '', J: before, l: user, p: port } = Object.fromEntries(options)
  if (!/(^|\/)ssh$/.test(program) || !/^\[?%h\]?:(%p|\d+)$/.test(target) || host === undefined)
    throw new InvalidInventory(`the ProxyCommand is not "ssh -W %h:%p user@host". ${WAY_OUT}`)
  const login = user === undefined || host.includes('@') ? host : `${user}@${host}`
  return [...(before === undefined ? [] : [before]), port === undefined ? login : `${login}:${port}`].join(
    ',',
  )
}

function wordsIn(text: string): string[] {
  const words = wordsOf(text)
  if (words === null) throw new InvalidInventory('a quote in the arguments of ssh is not closed')
  return words
}

/** The options of ssh with a value, and the host. */
function optionsOf(words: readonly string[]): { options: [name: string, value: string][]; host?: string } {
  const options: [string, string][] = []
  const rest = [...words]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('-')) return { options, host: word }
    const at = [...word].findIndex((letter, index) => index > 0 && WITH_VALUE.includes(letter))
    if (at > 0) options.push([word.charAt(at), word.slice(at + 1) || (rest.shift() ?? '')])
  }
  return { options }
}
