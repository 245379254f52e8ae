import { type Context, MethodNotFound } from '@czmq/remote'
import type { BackupOptions } from '../device/backup.ts'
import type { Device } from '../device/device.ts'
import { copyLines, markAsDiff } from '../device/difference.ts'
import { type Copier, createFileMethods } from '../device/files.ts'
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
import { rebuildReply } from './failures.ts'
import { type AgentResult, API_VERSION, serializeOptions } from './messages.ts'
import { Route } from './route.ts'
import { requestTransfer } from './transfers.ts'

function agentTooOldError(device: string, feature: string): TypeError {
  return new TypeError(
    `The agent that drives ${device} is too old for ${feature}, so nothing was sent. Update it`,
  )
}

/** Returns whether the agent supports unclear replies and `confirm()`. */
async function supportsVerdicts(agent: AgentCalls): Promise<boolean> {
  try {
    return (await agent.version()) >= API_VERSION
  } catch (error) {
    if (error instanceof MethodNotFound) return false
    throw error
  }
}

/** Creates a proxy for a device that an agent drives. */
export function createRemoteDevice(context: Context, name: string): Device {
  const route = new Route(context, name)
  let mode: string | null = null
  let reached: string | null = null
  const callAgent = async <T>(
    request: (agent: AgentCalls) => PromiseLike<AgentResult<T>>,
    signal?: AbortSignal,
  ): Promise<T> => {
    const answer = await route.call(request, signal)
    mode = answer.mode
    reached = answer.reached
    for (const each of answer.warnings ?? []) emitWarning(name, each)
    return answer.value
  }
  const call = async (command: string, options: CommandOptions = {}): Promise<string> => {
    checkCommand(command, options)
    const sent = await serializeOptions(options)
    return callAgent((agent) => agent.call(name, command, sent), options.signal)
  }
  const run = async (command: string, options: CommandOptions = {}): Promise<Reply> => {
    checkCommand(command, options)
    const sent = await serializeOptions(options)
    return rebuildReply(await callAgent((agent) => agent.run(name, command, sent), options.signal))
  }
  const configure = async (
    lines: string | readonly string[],
    options: ConfigureOptions = {},
  ): Promise<Reply[]> => {
    checkOptions('configure()', options)
    const text = copyLines(lines)
    const sent = await serializeOptions(options)
    const replies = await callAgent(async (agent) => {
      const needsVerdicts = text === '' || options.onUnclear === 'stop'
      if (!needsVerdicts || (await supportsVerdicts(agent))) return agent.configure(name, text, sent)
      if (text !== '') throw agentTooOldError(name, "onUnclear: 'stop'")
      // Do not call configure: an agent of version 1 would confirm a trial commit when it gets no lines
      return { ...(options.save ? await agent.save(name, sent) : await agent.open(name)), value: [] }
    }, options.signal)
    return replies.map(rebuildReply)
  }
  const confirm = async (options: ConfirmOptions = {}): Promise<Reply[]> => {
    checkOptions('confirm()', options)
    const sent = await serializeOptions(options)
    const replies = await callAgent(async (agent) => {
      if (!(await supportsVerdicts(agent))) throw agentTooOldError(name, 'confirm()')
      return agent.confirm(name, sent)
    }, options.signal)
    return replies.map(rebuildReply)
  }
  const callAgentVoid = async (
    request: (agent: AgentCalls) => PromiseLike<AgentResult<null>>,
  ): Promise<void> => {
    await callAgent(request)
  }
  const close = () => callAgentVoid((agent) => agent.close(name, true))
  const copier: Copier = (end, remote, options) =>
    requestTransfer((sent, signal) => callAgent((agent) => agent.transfer(name, sent), signal), end, {
      ...options,
      remote,
    })
  const parts = {
    // No queue is needed here, because the agent runs calls in order
    ...createFileMethods(name, copier, (work) => work()),
    run,
    configure,
    confirm,
    diff: (wanted: string | readonly string[]) =>
      callAgent((agent) => agent.diff(name, wanted)).then(markAsDiff),
    save: async (options: ChangeOptions = {}) => {
      checkOptions('save()', options)
      const sent = await serializeOptions(options)
      await callAgent((agent) => agent.save(name, sent, true), options.signal)
    },
    backup: async (options: BackupOptions = {}) => {
      checkOptions('backup()', options)
      const sent = await serializeOptions(options)
      return callAgent((agent) => agent.backup(name, sent), options.signal)
    },
    detect: () => callAgent((agent) => agent.detect(name)),
    enter: (wanted: string) => callAgentVoid((agent) => agent.enter(name, wanted)),
    open: () => callAgentVoid((agent) => agent.open(name)),
    close,
    [Symbol.asyncDispose]: close,
  }
  Object.defineProperties(call, {
    name: { value: name },
    mode: { get: () => mode, enumerable: true },
    reached: { get: () => reached, enumerable: true },
    rules: { get: () => throwLocalOnly(name, 'rules') },
    on: { value: () => throwLocalOnly(name, 'on') },
    record: { value: () => throwLocalOnly(name, 'record') },
  })
  return Object.assign(call, parts) as typeof call &
    typeof parts &
    Pick<Device, 'mode' | 'reached' | 'rules' | 'on' | 'record'>
}

type AgentCalls = Parameters<Parameters<Route['call']>[0]>[0]

/** Throws a TypeError for a member that cannot be used remotely. */
function throwLocalOnly(device: string, member: string): never {
  throw new TypeError(
    `${member} of ${device} can only be used in the agent's own program. There, call get(${JSON.stringify(device)}) on the inventory`,
  )
}
