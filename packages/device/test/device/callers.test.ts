import { deepEqual, equal, rejects } from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { type Device, Inventory, type Outcome } from '../../src/index.ts'
import { type Box, type CommandContext, startBox } from '../bed/box.ts'

describe('callers that share a session', () => {
  let box: Box
  let inventory: Inventory
  let r1: Device
  let session: CommandContext
  let onEnable: (talk: CommandContext) => void

  beforeEach(async () => {
    const moveTo = (prompt: string) => (talk: CommandContext) => {
      talk.prompt = prompt
    }
    onEnable = moveTo('r1#')
    box = await startBox({
      prompt: 'r1>',
      greet: async (talk) => {
        session = talk
      },
      commands: {
        enable: (talk) => onEnable(talk),
        configure: moveTo('r1(config)#'),
        where: ({ say, prompt }) => say(`at ${prompt} now\r\n`),
      },
    })
    inventory = Inventory.of([{ url: `telnet://127.0.0.1:${box.port}/cisco-ios`, name: 'r1' }])
    r1 = inventory.get('r1')
  })
  afterEach(async () => {
    await r1.close()
    await box.stop()
  })

  const run = async <T>(work: (device: Device) => Promise<T>): Promise<Outcome<T> | undefined> => {
    for await (const outcome of inventory.run(work)) return outcome
    return undefined
  }
  const hangUp = async () => {
    session.end()
    await until(() => r1.mode === null)
  }

  it('start afresh in each run if the runs follow each other', async () => {
    await run((own) => own.enter('config'))
    deepEqual([r1.mode, (await run((own) => own('where')))?.value], [null, 'at r1> now'])
  })

  it('keep their mode when the run that opened the session ends', async () => {
    const [ended] = await Promise.all([
      run((own) => own('version')),
      until(() => r1.mode !== null).then(() => r1.enter('config')),
    ])
    deepEqual([ended?.error, await r1('where')], [undefined, 'at r1(config)# now'])
  })

  it('are told apart if a run has a command instead of a function', async () => {
    const runCommand = async (command: string) => {
      for await (const { error } of inventory.run(command)) equal(error, undefined)
    }
    await runCommand('enable')
    equal(r1.mode, null)
    await Promise.all([runCommand('where'), r1.enter('config')])
    equal(await r1('where'), 'at r1(config)# now')
  })

  it('keep their mode when a run has restored it', async () => {
    await r1.enter('privileged')
    await hangUp()
    await run((own) => own('version'))
    equal(await r1('where'), 'at r1# now')
  })

  it('learn of a lost mode, even if a run has learned of it first', async () => {
    await r1.enter('config')
    await hangUp()
    equal((await run((own) => own('version')))?.error?.name, 'ConnectionLost')
    equal((await run((own) => own('version')))?.error, undefined)
    await rejects(r1('where'), { name: 'ConnectionLost', delivered: false, message: /r1\(config\)#/ })
    await r1.open()
    equal(await r1('where'), 'at r1> now')
  })

  it('stay refused while other callers open and close the session', async () => {
    await r1.enter('config')
    await hangUp()
    await rejects(r1('where'), { name: 'ConnectionLost' })
    equal((await run((own) => own.open().then(() => own('where'))))?.value, 'at r1> now')
    await rejects(r1('where'), { name: 'ConnectionLost', delivered: false })
  })

  it("stay refused within a run's function", async () => {
    await r1.enter('config')
    await hangUp()
    const outcome = await run((own) => own('where').catch(() => own('where')))
    equal(outcome?.error?.name, 'ConnectionLost')
  })

  it('go on by themselves if they are polls', async () => {
    await r1.enter('config')
    await hangUp()
    const seen = []
    for await (const { value, error } of inventory.poll('where', { every: 1 }))
      if (seen.push(error?.name ?? value?.text) === 2) break
    deepEqual(seen, ['ConnectionLost', 'at r1> now'])
  })

  it('get their mode back, or learn of its loss, if another caller closes the session', async () => {
    await r1.enter('privileged')
    await run((own) => own.close())
    equal(await r1('where'), 'at r1# now')
    await r1.enter('config')
    await run((own) => own.close())
    await rejects(r1('where'), { name: 'ConnectionLost', delivered: false })
  })

  it('get their mode back after a second cut while it is restored', async () => {
    await r1.enter('privileged')
    await hangUp()
    const enable = onEnable
    onEnable = (talk) => talk.end()
    await rejects(r1('where'), { name: 'ConnectionLost', delivered: false })
    onEnable = enable
    equal(await r1('where'), 'at r1# now')
  })

  it('learn that their mode is lost if the device refuses to restore it', async () => {
    await r1.enter('privileged')
    await hangUp()
    onEnable = ({ say }) => say('% Access denied\r\n')
    await rejects(r1('where'), { delivered: false, message: /which lost the mode privileged/ })
    await rejects(r1('where'), { name: 'ConnectionLost', message: /which lost the mode privileged/ })
    await r1.open()
    equal(await r1('where'), 'at r1> now')
  })
})
