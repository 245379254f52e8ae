import { deepEqual, equal, ok } from 'node:assert/strict'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { until } from '../../../../test/helpers/until.ts'
import type { Device, Inventory, Outcome } from '../../src/index.ts'
import { type Cell, failureOf } from './cell.ts'
import { ALL, createEnding, DIRECT, describeMatrix, ENDINGS, untilExists, waysFor } from './matrix.ts'

/** Cuts the link of an idle session, and waits until the package has noticed. */
async function cutWhileIdle(cell: Cell, host: Device): Promise<void> {
  cell.link.cut()
  await until(() => host.mode === null)
}

async function runOnce<T>(
  inventory: Inventory,
  work: (host: Device) => Promise<T>,
): Promise<Outcome<T> | undefined> {
  for await (const outcome of inventory.run(work)) return outcome
  return undefined
}

describeMatrix('commands', (scenario) => {
  for (const name of ENDINGS)
    scenario(
      `run in their directory after ${name} has ended an earlier one`,
      waysFor(name, ALL),
      async (cell) => {
        const [host, ending] = [await cell.createDevice(), createEnding(name, cell)]
        await host(`cd ${cell.far}`)
        const first = ending.run((options) => host('echo half; touch began; cat', options))
        const results = Promise.all([failureOf(first, ...ending.errors), host('pwd')])
        await untilExists(`${cell.far}/began`)
        ending.act()
        const [{ delivered }, directory] = await results
        deepEqual([delivered, directory], ['unknown', cell.far])
      },
    )

  scenario(
    'are not sent if they are cancelled in the queue, and leave the session open',
    ALL,
    async (cell) => {
      const [host, controller] = [await cell.createDevice(), new AbortController()]
      await host(`cd ${cell.far}; export KEPT=yes`)
      const first = host('until [ -f go ]; do sleep 0.02; done')
      const second = host('touch sent', { signal: controller.signal })
      controller.abort()
      equal((await failureOf(second, 'Cancelled')).delivered, false)
      writeFileSync(`${cell.far}/go`, '')
      await first
      equal(await host('echo $KEPT *'), 'yes go')
    },
  )

  scenario('are not sent if they are cancelled during the login', ALL, async (cell) => {
    const [host, controller] = [await cell.createDevice(), new AbortController()]
    cell.link.stallAfter(1, () => controller.abort())
    await failureOf(host(`touch ${cell.far}/sent`, { signal: controller.signal }), 'Cancelled')
    equal(await host(`ls ${cell.far}; echo next`), 'next')
  })

  scenario('send no further line once a listener has aborted their signal', DIRECT, async (cell) => {
    const [host, controller] = [await cell.createDevice(), new AbortController()]
    await host.open()
    host.on('output', (text) => text.includes('=') && queueMicrotask(() => controller.abort()))
    await failureOf(
      host(`printf '\\075\\n'\ntouch ${cell.far}/sent`, { signal: controller.signal }),
      'Cancelled',
    )
    equal(await host(`ls ${cell.far}; echo next`), 'next')
  })

  scenario('run in their directory after a second cut while it is restored', DIRECT, async (cell) => {
    const host = await cell.createDevice()
    for (const step of ['/', '.', cell.far.slice(1)]) await host(`cd ${step}`)
    await cutWhileIdle(cell, host)
    let seen = ''
    const stop = host.on('output', (text) => {
      seen += text
      if (seen.includes('cd /')) cell.link.stallAfter(1, () => cell.link.cut())
      if (seen.includes('cd /')) stop()
    })
    equal((await failureOf(host('pwd'), 'ConnectionLost')).delivered, false)
    equal(await host('pwd'), cell.far)
  })

  scenario('run in order with close()', ALL, async (cell) => {
    const host = await cell.createDevice()
    const results = await Promise.all([host('A=1; echo 1'), host('echo 2$A'), host.close(), host('echo 3$A')])
    deepEqual(results, ['1', '21', undefined, '3'])
  })

  scenario('have their own output after one has exceeded maxOutput', DIRECT, async (cell) => {
    const host = await cell.createDevice()
    await failureOf(host('seq 100000', { maxOutput: 100_000 }), 'OutputTooLarge')
    equal(await host('echo next'), 'next')
  })

  scenario('let close() end a stalled session', ALL, async (cell) => {
    const host = await cell.createDevice()
    await host.open()
    cell.link.stall()
    await host.close()
    equal(host.mode, null)
  })

  scenario('of a run are not sent after the caller has left the loop', DIRECT, async (cell) => {
    const inventory = await cell.createInventory(4)
    const outcomes = inventory.run(
      async (host, { name }, signal) => {
        if (name === 'h0') return untilExists(`${cell.far}/h1`)
        signal.addEventListener('abort', () => writeFileSync(`${cell.near}/go`, ''))
        const wait = `touch ${cell.far}/${name}; until [ -f ${cell.near}/go ]; do sleep 0.02; done`
        await Promise.allSettled([host(wait), host(`touch ${cell.far}/late`, { signal })])
      },
      { limit: 2 },
    )
    for await (const _ of outcomes) break
    deepEqual(readdirSync(cell.far), ['h1'])
  })

  scenario('of a run keep their directory when another run ends', DIRECT, async (cell) => {
    const inventory = await cell.createInventory(1)
    const first = runOnce(inventory, (host) => host('true'))
    const second = await runOnce(inventory, async (host) => {
      await host(`cd "${cell.far}$EMPTY"`)
      await first
      return host('pwd')
    })
    deepEqual([second?.value, inventory.get('h0').mode], [cell.far, null])
  })

  scenario('keep their directory when a poll ends', DIRECT, async (cell) => {
    const inventory = await cell.createInventory(1)
    for await (const _ of inventory.poll('true', { every: 600_000 })) {
      await inventory.get('h0')(`cd "${cell.far}$EMPTY"`)
      break
    }
    equal(await inventory.get('h0')('pwd'), cell.far)
  })

  scenario('of a poll reach the device again after a cut', DIRECT, async (cell) => {
    const inventory = await cell.createInventory(1)
    const command = `cd ${cell.far} && if [ -f block ]; then mv block began; cat; fi`
    const seen: string[] = []
    for await (const { error } of inventory.poll(command, { every: 1 })) {
      if (seen.push(error?.name ?? 'ok') === 3) break
      if (seen.length > 1) continue
      writeFileSync(`${cell.far}/block`, '')
      await untilExists(`${cell.far}/began`)
      cell.link.cut()
    }
    deepEqual(seen, ['ok', 'ConnectionLost', 'ok'])
  })

  scenario(
    'run in their directory, or fail until open(), after another agent has taken over',
    ['agent'],
    async (cell) => {
      const host = await cell.createDevice()
      const other = cell.createClient()
      await host(`cd ${cell.far}`)
      await cell.replaceAgent()
      await other('true')
      equal(await host('pwd'), cell.far)
      await host('export A=1')
      await cell.replaceAgent()
      await other('true')
      const { delivered, message } = await failureOf(host(`touch ${cell.far}/sent`), 'ConnectionLost')
      deepEqual([delivered, /variables/.test(message), existsSync(`${cell.far}/sent`)], [false, true, false])
      await failureOf(host('true'), 'ConnectionLost')
      await host.open()
      equal(await host('echo "[$A]"'), '[]')
    },
  )

  scenario(
    'fail if the agent has stopped during a command, and the variables are lost',
    ['agent'],
    async (cell) => {
      const host = await cell.createDevice()
      await host('export A=1')
      const running = failureOf(host(`touch ${cell.far}/began; cat`), 'ConnectionLost')
      await untilExists(`${cell.far}/began`)
      await Promise.all([cell.replaceAgent(), running])
      ok(/variables/.test((await failureOf(host('echo $A'), 'ConnectionLost')).message))
    },
  )

  scenario('fail if the reading of facts has found their directory lost', ['agent'], async (cell) => {
    let reads = 0
    const facts = async (own: Device) => ({ name: await own('uname').finally(() => reads++) })
    const host = await cell.createDevice('linux', { facts, every: 50 })
    await host(`cd "${cell.far}$EMPTY"`)
    const wanted = reads + 4
    cell.link.stallAfter(1, () => cell.link.cut())
    await until(() => reads >= wanted)
    equal((await failureOf(host('pwd'), 'ConnectionLost')).delivered, false)
  })
})
