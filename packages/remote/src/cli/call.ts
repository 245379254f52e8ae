import { readFile, writeFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { StringDecoder } from 'node:string_decoder'
import { escapeLines } from '../../../shared/src/terminal.ts'
import type { Context } from '../client/context.ts'
import { introspect, invoke, ping } from '../client/proxy.ts'
import { RemoteError } from '../common/errors.ts'
import { isStream, toPlainJson } from '../http/plain-json.ts'
import type { Arguments } from '../interface/invoke.ts'
import { itemsOf } from '../interface/json-schema.ts'
import { type Parameter, parametersOf } from '../interface/parameters.ts'
import { chooseTextSchema, isAmbiguous, parseTextValue, parseTextValues } from '../interface/text-value.ts'
import type { PyroClient } from '../pyro/client.ts'
import { DAEMON, type DaemonApi } from '../services/about.ts'
import { isPyroUri } from '../transport/uri.ts'
import { withClient } from './client.ts'
import { printInterface } from './describe.ts'
import { UsageError } from './problems.ts'
import { pick, type Settings } from './settings.ts'
import { isTerminal, print, printable, printLine, type Streams } from './streams.ts'

/** The options of the `call` command, other than the shared settings in `settings.ts`. */
export interface CallFlags {
  at?: string
  named?: boolean
  output?: string
  wants?: string
  oneway?: boolean
  legacy?: boolean
  verbose?: boolean
}

/**
 * `call`: calls a method and prints its result, with one line for each item of a stream. If no method is
 * named, lists the methods and attributes of the interface.
 */
export async function callMethod(
  [name, method, ...texts]: readonly string[],
  settings: Settings,
  flags: CallFlags,
  streams: Streams,
): Promise<void> {
  const { signal } = streams
  const pyro = name !== undefined && isPyroUri(name) ? await createPyroClient(settings, flags) : null
  await withClient(settings, signal, async (context) => {
    if (name === undefined) {
      await printInterfaces(context, flags, streams)
      return
    }

    const proxy = pyro?.proxy(name) ?? (await createProxy(context, name, flags))
    if (method === undefined) {
      await printInterface(await introspect(proxy), streams)
      return
    }

    const named = flags.named === true
    const parameters = await fetchParameters(proxy, method, texts, named)
    if (!named) noteNamedArgument(texts, parameters, streams)
    const args = await parseArguments(texts, named, streams, parameters)

    const { wants, oneway = false } = flags
    // A one-way call has no reply, so a ping before it checks the connection, and a ping after it confirms
    // delivery
    if (oneway) await ping(proxy)
    try {
      const result = await invoke(proxy, method, args, { signal, wants, oneway })
      if (oneway) await ping(proxy)
      await printResult(result, flags.output, streams)
    } catch (error) {
      if (flags.verbose) printRemoteStack(error, streams)
      throw error
    }
  }).finally(() => pyro?.close())
}

/** Prints the remote stack trace and variables, if the service has sent them. */
function printRemoteStack(error: unknown, { stderr }: Streams): void {
  const { remoteStack = '' } = error instanceof RemoteError ? error : {}
  for (const line of remoteStack.split('\n')) if (line !== '') stderr.write(`${printable(line)}\n`)
}

/** Prints the interfaces of the daemon at `--at`. */
async function printInterfaces(context: Context, { at }: CallFlags, streams: Streams): Promise<void> {
  if (at === undefined) throw new UsageError('call needs an interface, or --at and an address')
  const { interfaces } = await context.connect<DaemonApi>(at, DAEMON).about()
  for (const each of interfaces) await printLine(streams, printable(each))
}

async function createPyroClient(settings: Settings, { at, legacy, wants }: CallFlags): Promise<PyroClient> {
  if (at !== undefined || legacy || wants !== undefined)
    throw new UsageError('--at, --legacy and --wants cannot be used with a Pyro URI')
  const { pyroKey: key, token } = settings
  const handshake = key === undefined ? {} : { data: { key, token } }
  const { PyroClient } = await import('../pyro/client.ts')
  return new PyroClient({ ...pick(settings, 'timeout', 'connectTimeout'), handshake })
}

function createProxy(context: Context, name: string, { at, legacy }: CallFlags): Promise<object> | object {
  if (legacy && at === undefined) throw new UsageError('--legacy needs --at')
  if (at === undefined && /[@:]/.test(name)) return context.proxy(name)
  // Stick to one instance, so that the pings and the call arrive in order
  if (at === undefined) return context.locate(name, { balance: { sticky: 'call' } })
  return context.connect(at, name, legacy ? { version: '1.0' } : {})
}

/**
 * Parses arguments as JSON, or else as strings. `@file` is the bytes of a file, `@-` is stdin, and `@@`
 * escapes an @.
 */
async function parseArguments(
  texts: readonly string[],
  named: boolean,
  streams: Streams,
  parameters: readonly Parameter[],
): Promise<Arguments> {
  if (!named)
    return Promise.all(texts.map((each, index) => parseArgument(each, streams, typeAt(parameters, index))))
  const byName = new Map<string, string[]>()
  for (const each of texts) {
    const [, key, text] = /^([^=]+)=(.*)$/s.exec(each) ?? []
    if (key === undefined || text === undefined)
      throw new UsageError(`${each} does not have the form name=value`)
    byName.getOrInsert(key, []).push(text)
  }
  const entries = [...byName].map(async ([key, values]): Promise<[string, unknown]> => {
    const type = chooseTextSchema(key, parameters.find(({ name }) => name === key)?.type)
    return [key, await parseNamedArgument(values, streams, type)]
  })
  return Object.fromEntries(await Promise.all(entries))
}

/**
 * Prints a note if an argument looks like `name=value` for a parameter. That is not an error, because the
 * user may mean the literal string.
 */
function noteNamedArgument(
  texts: readonly string[],
  parameters: readonly Parameter[],
  { stderr }: Streams,
): void {
  const parameter = parameters.find(({ name }) => texts.some((each) => each.startsWith(`${name}=`)))
  if (!parameter) return
  const name = printable(parameter.name)
  stderr.write(`czmq-remote: ${name}=… is passed as a string. To set the parameter ${name}, add --named\n`)
}

function typeAt(parameters: readonly Parameter[], index: number): unknown {
  const last = parameters.at(-1)
  if (last?.rest && index >= parameters.length - 1) return itemsOf(last.type)
  const parameter = parameters[index]
  return parameter && chooseTextSchema(parameter.name, parameter.type)
}

/**
 * Parses the values given for one named argument. As in a query string, repeating the name makes an array.
 */
async function parseNamedArgument(
  texts: readonly string[],
  streams: Streams,
  type: unknown,
): Promise<unknown> {
  if (!texts.some((each) => each.startsWith('@'))) return parseTextValues(texts, type)
  const values = await Promise.all(texts.map((each) => parseArgument(each, streams, itemsOf(type) ?? type)))
  return values.length === 1 ? values[0] : values
}

/**
 * Fetches a method's parameters from the service. If they are not needed to parse and check the
 * arguments in `texts`, skips the request and returns an empty list.
 */
async function fetchParameters(
  proxy: object,
  method: string,
  texts: readonly string[],
  named: boolean,
): Promise<Parameter[]> {
  // Named arguments always need the types: if a parameter is an array, a single value must become an array
  // with one item
  if (
    !(named
      ? texts.length > 0
      : texts.some((each) => isAmbiguous(each) || /^[\p{ID_Continue}$]+=/u.test(each)))
  )
    return []
  const introspection = await introspect(proxy).catch(() => null)
  const description =
    introspection && Object.hasOwn(introspection.methods, method) ? introspection.methods[method] : undefined
  return description ? parametersOf(description) : []
}

async function parseArgument(text: string, { stdin }: Streams, type: unknown): Promise<unknown> {
  if (!text.startsWith('@')) return parseTextValue(text, type)
  if (text.startsWith('@@')) return text.slice(1)
  return text === '@-' ? buffer(stdin) : readFile(text.slice(1))
}

async function printResult(result: unknown, output: string | undefined, streams: Streams): Promise<void> {
  if (isStream(result)) {
    if (output !== undefined) await writeFile(output, toChunks(result))
    else for await (const chunk of escapeChunks(toChunks(result), streams)) await print(streams, chunk)
    return
  }
  if (output !== undefined)
    await writeFile(output, result instanceof Uint8Array ? result : toPlainJson(result))
  else if (result instanceof Uint8Array)
    for await (const chunk of escapeChunks([result], streams)) await print(streams, chunk)
  else if (result !== undefined) await printLine(streams, printable(toPlainJson(result)))
}

/**
 * Escapes the control characters in string chunks. If stdout is a terminal, byte chunks are also decoded and
 * escaped; otherwise they are yielded unchanged.
 */
async function* escapeChunks(
  chunks: AsyncIterable<string | Uint8Array> | Iterable<Uint8Array>,
  streams: Streams,
): AsyncGenerator<string | Uint8Array> {
  const decoder = new StringDecoder()
  for await (const chunk of chunks)
    yield typeof chunk === 'string' || isTerminal(streams)
      ? escapeLines(typeof chunk === 'string' ? chunk : decoder.write(Buffer.from(chunk)))
      : chunk
}

/** Yields byte items unchanged, and any other item as a line of JSON. */
async function* toChunks(stream: AsyncIterable<unknown>): AsyncGenerator<string | Uint8Array> {
  for await (const item of stream) yield item instanceof Uint8Array ? item : `${toPlainJson(item)}\n`
}
