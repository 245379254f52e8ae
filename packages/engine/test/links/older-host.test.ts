import { deepEqual, match, rejects, throws } from 'node:assert/strict'
import { once } from 'node:events'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { Engine } from '../../src/engines/engine.ts'
import { type StartSettings, startEngines } from '../../src/engines/start.ts'
import { Host } from '../../src/host/host.ts'
import { Engines, python, tuple } from '../../src/index.ts'
import { type IncomingMessage, KIND } from '../../src/message/message.ts'
import { collect } from '../items.ts'
import { HAS_PYTHON } from '../started.ts'

/** Starts engines that report an earlier protocol version. By default they report none, like version 1. */
async function startWithOldProtocol(options: StartSettings, protocol = ''): Promise<Engine[]> {
  const withoutProtocol = (message: IncomingMessage): IncomingMessage =>
    message.kind === KIND.READY
      ? { ...message, frames: [Buffer.from(String(message.frames[0]).replace(/,"protocol":\d+/, protocol))] }
      : message
  const queues = await startEngines(
    { language: 'python', ...options },
    1,
    (receive) => new Host((message) => receive(withoutProtocol(message))),
  )
  return queues.map((queue) => Engine.of(queue))
}

describeWith('python3', HAS_PYTHON, 'a host with an earlier protocol version', () => {
  it('runs supported tasks, and rejects others with an error that names the missing feature', async () => {
    await using engines = new Engines()
    engines.adopt(await startWithOldProtocol({}))
    const text = python<(...args: unknown[]) => string>('str')
    deepEqual(await engines.map(text, [1]).toArray(), ['1'])
    throws(
      () => engines.map(text, [1], { args: [2] }),
      /older version of @czmq\/engine, which lacks the option args/,
    )
    throws(() => engines.starmap(text, [[1]]), /which lacks starmap/)
    await rejects(collect(engines.stream(text)), /which lacks stream/)
    await rejects(startWithOldProtocol({ maxTasks: 5 }), /which lacks maxTasks/)
  })

  it('rejects tuple() in args with protocol 2, and applies maxTasks only after the open streams end', async () => {
    await using engines = new Engines()
    engines.adopt(await startWithOldProtocol({ maxTasks: 1 }, ',"protocol":2'))
    throws(
      () => engines.map(python<(item: number) => string>('str'), [1], { args: [tuple([])] }),
      /which lacks tuple\(\)/,
    )
    const pids = python<() => number[]>('lambda: [__import__("os").getpid()] * 200')
    const warned = once(process, 'warning')
    const [one, other] = [engines.stream(pids), engines.stream(pids)]
    deepEqual(await one.next(), await other.next())
    match(String((await warned)[0]), /has reached maxTasks, but .* its host has an older version/)
  })
})
