import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { devices } from '../../src/agent.ts'
import { secret } from '../../src/index.ts'
import { failureOf } from './cell.ts'
import { createEnding, describeMatrix, ENDINGS, SSH, untilExists, waysFor } from './matrix.ts'

/**
 * A command that runs until the cell's folder is removed. On SIGTERM, it creates the file `ended` and exits.
 */
const WAIT = 'trap "touch ended; exit" TERM; echo run >>runs; echo; while [ -e runs ]; do sleep 0.2; done'

describeMatrix('exec()', (scenario) => {
  for (const name of ENDINGS)
    scenario(
      `runs once, and reports the state of its processes after ${name}`,
      waysFor(name, SSH),
      async (cell) => {
        const [host, ending] = [await cell.createDevice(), createEnding(name, cell)]
        const stdout = new PassThrough().once('data', ending.act)
        const { delivered, message } = await failureOf(
          ending.run((options) => host.exec(WAIT, { ...options, cwd: cell.far, stdout })),
          ...ending.errors,
        )
        const isReachable = name === 'a signal' || name === 'a timeout'
        deepEqual(
          [delivered, existsSync(`${cell.far}/ended`)],
          ['unknown', isReachable || name === 'a stalled link'],
        )
        match(message, isReachable ? /have been ended/ : /may still be running|while a command was running/)
        equal((await host.exec('cat runs', { cwd: cell.far })).text, 'run')
      },
    )

  scenario('never takes a part of the output for the whole', SSH, async (cell) => {
    const host = await cell.createDevice()
    cell.link.stallAfter(990_000, () => cell.link.end())
    await failureOf(host.exec('head -c 1000000 /dev/zero'), 'ConnectionLost')
  })

  scenario('logs in again if its idle connection was lost', SSH, async (cell) => {
    const host = await cell.createDevice()
    await host.exec('true')
    cell.link.cut()
    equal((await host.exec('echo run >>runs; cat runs', { cwd: cell.far })).text, 'run')
  })

  scenario(
    'runs in order with other calls, and shares no state with them',
    ['ssh2', 'agent'],
    async (cell) => {
      const [host, controller] = [await cell.createDevice(), new AbortController()]
      const first = host(`cd ${cell.far}; export A=1; echo a >file`)
      const cancelled = host.exec('rm file', { cwd: cell.far, signal: controller.signal })
      controller.abort()
      equal((await failureOf(cancelled, 'Cancelled')).delivered, false)
      const [, { text }, last] = await Promise.all([
        first,
        host.exec(`cat ${cell.far}/file; echo "[$A]"`),
        host('echo $A'),
      ])
      deepEqual([text, last], ['a\n[]', '1'])
    },
  )

  for (const order of [
    ['stdout', 'stdin'],
    ['stdin', 'stdout'],
  ])
    scenario(
      `warns if its ${order[0]} belongs to a call that waits for it`,
      ['ssh2', 'agent'],
      async (cell) => {
        const [host, pipe, controller] = [await cell.createDevice(), new PassThrough(), new AbortController()]
        const options = { timeout: Number.POSITIVE_INFINITY, signal: controller.signal }
        const [{ setInterval: original }, { emitWarning }] = [globalThis, process]
        // Without a timeout, the warning is due after 30 s
        Object.assign(globalThis, {
          setInterval: (tick: () => void, ms: number) => original(tick, ms === 30_000 ? 1000 : ms),
        })
        process.emitWarning = (warning) => controller.abort(warning)
        await Promise.allSettled(
          order.map((name) => host.exec('seq 100000; cat', { ...options, [name]: pipe })),
        )
        Object.assign(globalThis, { setInterval: original })
        process.emitWarning = emitWarning
        match(controller.signal.reason, /Use a second device\(\)/)
      },
    )

  scenario('runs on an inventory', ['jump'], async (cell) => {
    const texts = []
    for await (const { value } of (await cell.createInventory(2)).run((host, { name }, signal) =>
      host.exec('cat', { stdin: name, signal }),
    ))
      texts.push(value?.text)
    deepEqual(texts.sort(), ['h0', 'h1'])
  })

  scenario('has the same streams, secrets and errors', ['agent'], async (cell) => {
    const [host, data, stdout] = [await cell.createDevice(), randomBytes(3 << 20), new PassThrough()]
    const [copy] = await Promise.all([
      buffer(stdout),
      host.exec('cat', { stdin: data, stdout }).finally(() => stdout.end()),
    ])
    equal(copy.compare(data), 0)
    const { reply } = await host
      .exec('echo a; echo $A >&2; exit 3', { env: { A: secret('hunter2') } })
      .catch((error) => error)
    deepEqual([reply.text, reply.stdout, reply.stderr, reply.status], ['a', 'a\n', '<secret>\n', 3])
    const stdin = new PassThrough()
    void untilExists(`${cell.far}/runs`).then(() => stdin.destroy(new Error('mine')))
    await rejects(host.exec(WAIT, { cwd: cell.far, stdin }), /stdin has failed: mine\. .*have been ended/)
    equal(readFileSync(`${cell.far}/ended`, 'utf8'), '')
    await rejects(host.exec('yes', { maxOutput: 2e9 }), /more than 67108864 characters/)
  })

  scenario('is ended if its client closes', ['agent'], async (cell) => {
    await cell.createDevice()
    const context = cell.createContext()
    const stdout = new PassThrough().once('data', () => void context.close())
    await rejects(devices(context).get(cell.name).exec(WAIT, { cwd: cell.far, stdout }))
    await untilExists(`${cell.far}/ended`)
  })

  for (const [method, options] of Object.entries({
    exec: {},
    run: {},
    enter: { sudo: true },
    transfer: { stdin: 'a' },
  }))
    scenario(`obeys a rule that denies ${method}`, ['agent'], async (cell) => {
      const host = await cell.createDevice('linux', {
        rules: [{ deny: 'call', names: [`org.czmq.device.${method}`] }],
        otherwise: 'allow',
      })
      await rejects(host.exec('touch ran', { cwd: cell.far, ...options }), {
        message: new RegExp(`may not call org.czmq.device.${method}`),
        delivered: false,
      })
      equal(existsSync(`${cell.far}/ran`), false)
    })
})
