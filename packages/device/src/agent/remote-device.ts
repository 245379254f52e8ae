import { type Context, MethodNotFound } from '@czmq/remote'
import type { BackupOptions } from '../device/backup.ts'
import type { Device } from '../device/device.ts'
import { asDifference, linesFrom } from '../device/difference.ts'
import { type Copier, filesOf } from '../device/files.ts'
import {
  type ChangeOptions,
  type CommandOptions,
  type ConfigureOptions,
  type ConfirmOptions,
  checkCommand,
  checkOptions,
} from '../device/options.ts'
import type { Reply } from '../device/reply.ts'
import { emitWarning } from '../device/warnings.ts'
import { replyFrom } from './failures.ts'
import { type Answer, optionsToSend, VERSION } from './messages.ts'
import { Route } from './route.ts'
import { askToCopy } from './transfers.ts'

function tooOld(device: string, feature: string): TypeError {
  return new TypeError(
    `The agent that drives ${device} is too old for ${feature}, so nothing was sent. Update it`,
  )
}

/** Returns whether the agent supports unclear replies and `confirm()`. */
async function isCurrent(agent: AgentCalls): Promise<boolean> {
  try {
    return (await agent.version()) >= VERSION
  } catch (error) {
    if (error instanceof MethodNotFound) return false
    throw error
  }
}

/** Creates a proxy for a device that an agent drives. */
export function remoteDevice(context: Context, name: string): Device {
  const route = new Route(context, name)
  let mode: string | null = null
  let reached: string | null = null
  const ask = async <T>(
    question: (agent: AgentCalls) => PromiseLike<Answer<T>>,
    signal?: AbortSignal,
  ): Promise<T> => {
    const answer = await route.call(question, signal)
    mode = answer.mode
    reached = answer.reached
    for (const each of answer.warnings ?? []) emitWarning(name, each)
    return answer.value
  }
  const call = async (command: string, options: CommandOptions = {}): Promise<string> => {
    checkCommand(command, options)
    const sent = await optionsToSend(options)
    return ask((agent) => agent.call(name, command, sent), options.signal)
  }
  const run = async (command: string, options: CommandOptions = {}): Promise<Reply> => {
    checkCommand(command, options)
    const sent = await optionsToSend(options)
    return replyFrom(await ask((agent) => agent.run(name, command, sent), options.signal))
  }
  const configure = async (
    lines: string | readonly string[],
    options: ConfigureOptions = {},
  ): Promise<Reply[]> => {
    checkOptions('configure()', options)
    const text = linesFrom(lines)
    const sent = await optionsToSend(options)
    const replies = await ask(async (agent) => {
      const needsVerdicts = text === '' || options.onUnclear === 'stop'
      if (!needsVerdicts || (await isCurrent(agent))) return agent.configure(name, text, sent)
      if (text !== '') throw tooOld(name, "onUnclear: 'stop'")
      // Given no lines, an agent of version 1 would confirm a trial commit
      return { ...(options.save ? await agent.save(name, sent) : await agent.open(name)), value: [] }
    }, options.signal)
    return replies.map(replyFrom)
  }
  const confirm = async (options: ConfirmOptions = {}): Promise<Reply[]> => {
    checkOptions('confirm()', options)
    const sent = await optionsToSend(options)
    const replies = await ask(async (agent) => {
      if (!(await isCurrent(agent))) throw tooOld(name, 'confirm()')
      return agent.confirm(name, sent)
    }, options.signal)
    return replies.map(replyFrom)
  }
  const done = async (question: (agent: AgentCalls) => PromiseLike<Answer<null>>): Promise<void> => {
    await ask(question)
  }
  const close = () => done((agent) => agent.close(name, true))
  const copier: Copier = (end, remote, options) =>
    askToCopy((sent, signal) => ask((agent) => agent.transfer(name, sent), signal), end, {
      ...options,
      remote,
    })
  const parts = {
    // No queue is needed here, because the agent runs calls in order
    ...filesOf(name, copier, (work) => work()),
    run,
    configure,
    confirm,
    diff: (wanted: string | readonly string[]) => ask((agent) => agent.diff(name, wanted)).then(asDifference),
    save: async (options: ChangeOptions = {}) => {
      checkOptions('save()', options)
      const sent = await optionsToSend(options)
      await ask((agent) => agent.save(name, sent, true), options.signal)
    },
    backup: async (options: BackupOptions = {}) => {
      checkOptions('backup()', options)
      const sent = await optionsToSend(options)
      return ask((agent) => agent.backup(name, sent), options.signal)
    },
    detect: () => ask((agent) => agent.detect(name)),
    enter: (wanted: string) => done((agent) => agent.enter(name, wanted)),
    open: () => done((agent) => agent.open(name)),
    close,
    [Symbol.asyncDispose]: close,
  }
  Object.defineProperties(call, {
    name: { value: name },
    mode: { get: () => mode, enumerable: true },
    reached: { get: () => reached, enumerable: true },
    rules: { get: () => refuse(name, 'rules') },
    on: { value: () => refuse(name, 'on') },
    record: { value: () => refuse(name, 'record') },
  })
  return Object.assign(call, parts) as typeof call &
    typeof parts &
    Pick<Device, 'mode' | 'reached' | 'rules' | 'on' | 'record'>
}

type AgentCalls = Parameters<Parameters<Route['call']>[0]>[0]

/** Throws a TypeError for a member that cannot be used remotely. */
function refuse(device: string, member: string): never {
  throw new TypeError(
    `${member} of ${device} can only be used in the program of its agent, with devices.get(${JSON.stringify(device)}) of the inventory there`,
  )
}
