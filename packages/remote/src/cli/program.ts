import { readFileSync } from 'node:fs'
import { Command } from 'commander'
import { duration, several, withSettings } from './options.ts'
import {
  type Effective,
  effective,
  environmentName,
  SETTINGS,
  type SettingName,
  type Settings,
} from './settings.ts'
import { printLine, printRows, type Streams } from './streams.ts'

type Flags = Record<string, unknown>
type NscAction = 'list' | 'lookup' | 'register' | 'remove' | 'metadata' | 'watch' | 'stat'
type Action = (args: string[], settings: Settings, flags: Flags, streams: Streams) => Promise<void>

// The code of a command is loaded when it runs, so that --help is quick
const loadCall = () => import('./call.ts')
const loadKeys = () => import('./keys.ts')
const loadNames = () => import('./names.ts')
const loadServing = () => import('./serving.ts')

const CLIENT: SettingName[] = [
  'nameserver',
  'certificate',
  'allowExposed',
  'timeout',
  'connectTimeout',
  'token',
]
const SECURITY: SettingName[] = ['certificate', 'allowExposed', 'clients', 'insecure', 'rules', 'metrics']
const TOKENS: SettingName[] = ['policy', 'authenticator']
const SERVER: SettingName[] = [
  'address',
  'advertise',
  'legacyAddress',
  'legacyAdvertise',
  'nameserver',
  'service',
  'metadata',
  'lease',
  'grace',
  'stacks',
]
const GATEWAY: SettingName[] = ['httpHost', 'httpPort', 'httpKey', 'httpNames', 'httpCors', 'grace']
const PYRO: SettingName[] = ['pyroHost', 'pyroPort', 'pyroKey', 'pyroNames', 'pyroAdvertise', 'grace']

/** Builds the parser for all commands. */
export function program(streams: Streams): Command {
  const all = new Command('czmq-remote')
    .description('Services, a nameserver and remote objects in the shell')
    .version(version(), '-V, --version', 'print the version')
    // Otherwise an option value that begins with -V, such as a token, would print the version
    .enablePositionalOptions()
    .showHelpAfterError('(--help lists all options)')
    .addHelpText('after', AFTERWORD)
  for (const each of [nsCommand(streams), nscCommand(streams), ...services(streams), ...clients(streams)])
    all.addCommand(each.copyInheritedSettings(all))
  return throwing(all, streams)
}

const AFTERWORD = `
Settings can also be in a JSON file (--config, or CZMQ_REMOTE_CONFIG) and in environment variables such as
CZMQ_REMOTE_NAMESERVER. Options take precedence over the environment, and the environment over the file.
"czmq-remote config" prints the settings in effect.

Examples:
  czmq-remote ns &
  czmq-remote echo --nameserver tcp://127.0.0.1:2012 &
  czmq-remote call org.czmq.echo generator 3

Exit codes: 0, 1 after a failure, 2 for wrong usage; after a signal, services shut down properly and exit with 0.`

function version(): string {
  const file = new URL('../../package.json', import.meta.url)
  return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version
}

/** Makes a command and its subcommands throw instead of exiting, and write to `streams`. */
function throwing(command: Command, streams: Streams): Command {
  command.exitOverride().helpOption('-h, --help', 'print this help')
  command.configureOutput({
    writeOut: (text) => streams.stdout.write(text),
    writeErr: (text) => streams.stderr.write(text),
  })
  for (const inner of command.commands) throwing(inner, streams)
  return command
}

/**
 * Creates a command with settings. Its action receives the arguments, the settings and the remaining flags.
 */
function command(
  streams: Streams,
  usage: string,
  sentence: string,
  example: string,
  settings: readonly SettingName[],
  action: Action,
): Command {
  const [name = '', ...args] = usage.split(' ')
  const made = new Command(name).description(sentence).addHelpText('after', `\nExample:\n  ${example}`)
  for (const each of args) made.argument(each)
  withSettings(made, settings)
  return made.action(async () => {
    const flags: Flags = made.opts()
    const { withCertificate } = await loadKeys()
    await action(made.args, await withCertificate(effective(flags, streams.env).settings), flags, streams)
  })
}

function nsCommand(streams: Streams): Command {
  const settings: SettingName[] = [
    'address',
    'advertise',
    'service',
    'grace',
    ...SECURITY,
    'store',
    'peer',
    'announce',
  ]
  const example = 'czmq-remote ns --store names.journal'
  return command(streams, 'ns', 'Run a nameserver.', example, settings, async (_, all) =>
    (await loadServing()).ns(all, streams),
  )
}

function nscCommand(streams: Streams): Command {
  const nsc = new Command('nsc').description('List, register, change and remove services at a nameserver.')
  const add = (usage: string, sentence: string, action: NscAction): Command => {
    const example = `czmq-remote nsc ${usage.replace(/[<>[\]]|\.\.\./g, '')}`
    const made = command(streams, usage, sentence, example, CLIENT, async (args, settings, flags) => {
      const names = await loadNames()
      await names.asks(names[action])(args, settings, flags, streams)
    })
    nsc.addCommand(made)
    return made
  }
  const filtered = (made: Command): Command =>
    made
      .option('--regex <expression>', 'only services whose names match')
      .option('--interface <name>', 'only services that provide this interface')
  const json = '-j, --json'
  filtered(add('list [prefix]', 'Print services.', 'list'))
    .option('--tag <tag>', 'only services with this tag (can be repeated: with all of them)', several)
    .option('--any-tag <tag>', 'only services with at least one of these tags (can be repeated)', several)
    .option(json, 'print a line of JSON for each')
  add('lookup <name>', 'Print a service, or all services that provide an interface.', 'lookup').option(
    json,
    'as JSON',
  )
  add(
    'register <service> <address> <interfaces...>',
    'Register a service that does not do so itself.',
    'register',
  )
    .option('--tag <tag>', 'a tag by which it is found (can be repeated)', several)
    .option('--lease <time>', 'how long the registration is valid, at most a day (default: 24h)', duration)
    .option('--data <json>', 'data of the service, as a JSON object')
  filtered(
    add(
      'remove [service]',
      'Remove a service, or all that match. A service that is running registers again.',
      'remove',
    ),
  ).option('--prefix <text>', 'only services whose names begin with this')
  add('metadata <service> [tags...]', 'Print the tags of a service, or set them.', 'metadata')
  filtered(add('watch [prefix]', 'Print services, and then all changes.', 'watch')).option(
    json,
    'print a line of JSON for each',
  )
  add('stat', 'Print statistics of the nameserver.', 'stat')
  return nsc
}

function services(streams: Streams): Command[] {
  const settings = [...SERVER, ...SECURITY, ...TOKENS]
  return [
    command(
      streams,
      'run <modules...>',
      'Provide the exports of modules: classes with @provides, or interfaces = { name: object }.',
      'czmq-remote run ./stock.js --service /com/foo/stock/1',
      settings,
      async (modules, all, flags) => (await loadServing()).run(modules, all, flags, streams),
    ).option('-v, --verbose', 'log each call on stderr, as JSON'),
    command(
      streams,
      'echo',
      'Run a service for experiments: org.czmq.echo and org.pycom.demo.',
      'czmq-remote echo -n tcp://127.0.0.1:2012',
      settings,
      async (_, all, flags) => (await loadServing()).echo(all, flags, streams),
    )
      .option('-v, --verbose', 'log each call on stderr, as JSON')
      .option('--shutdown', 'allow callers to shut it down'),
    command(
      streams,
      'http',
      'Run the HTTP gateway, with a dashboard of the services.',
      'czmq-remote http --http-port 8080',
      [...CLIENT, ...GATEWAY],
      async (_, all) => (await loadServing()).http(all, streams),
    ),
    command(
      streams,
      'pyro',
      'Run the gateway through which Python programs call services with Pyro5.',
      'czmq-remote pyro --pyro-port 9090',
      [...CLIENT, ...PYRO],
      async (_, all) => (await loadServing()).pyro(all, streams),
    ),
  ]
}

function clients(streams: Streams): Command[] {
  return [
    command(
      streams,
      'call [interface] [method] [arguments...]',
      'Call a method of an interface or a URI, also one of Pyro5. Arguments are JSON or text; @file is the content of a file. A stream prints a line for each item. Without a method, print the methods; with --at alone, the interfaces.',
      'czmq-remote call com.foo.stock price ZMQ',
      [...CLIENT, 'pyroKey'],
      async (args, settings, flags) => (await loadCall()).callMethod(args, settings, flags, streams),
    )
      .option('--at <address>', 'the address of the service; no nameserver is asked then')
      .option('--named', 'arguments have the form name=value')
      .option('-o, --output <file>', 'write the result to this file')
      .option('--wants <version>', 'the version of the interface that is needed')
      .option('--oneway', 'do not wait for a response')
      .option('--legacy', 'use the protocol ZeroJSON 1.0')
      .option('-v, --verbose', 'print where an error was thrown, if the service reports it'),
    new Command('keygen')
      .description(
        'Make a certificate: FILE with the public key, FILE_secret with both. Prints the public key.',
      )
      .argument('<file>')
      .option('--meta <name=value>', 'metadata of the certificate (can be repeated)', several)
      .action(async (file: string, flags: { meta?: string[] }) =>
        (await loadKeys()).keygen(file, flags, streams),
      ),
    configCommand(streams),
  ]
}

function configCommand(streams: Streams): Command {
  const made = new Command('config').description('Print the settings in effect, and where they come from.')
  withSettings(made, Object.keys(SETTINGS) as SettingName[])
  return made
    .option('--names', 'print the names of all settings, and their environment variables')
    .action(async (flags: Flags) => {
      if (flags.names) await printRows(streams, ['SETTING', 'VARIABLE', 'MEANING'], settingNames())
      else await printLine(streams, shown(effective(flags, streams.env)))
    })
}

function settingNames(): string[][] {
  return Object.entries(SETTINGS).map(([name, { what }]) => [name, environmentName(name), what])
}

function shown({ settings, origins }: Effective): string {
  const entries = Object.entries(settings).map(([name, value]) => {
    const isSecret = 'secret' in SETTINGS[name as SettingName]
    return [name, { value: isSecret ? '(set)' : value, from: origins[name as SettingName] }]
  })
  return JSON.stringify(Object.fromEntries(entries), null, 2)
}
