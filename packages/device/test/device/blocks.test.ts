import { deepEqual, equal, rejects } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type ConfigureOptions, device } from '../../src/index.ts'
import { fixedScript, itConcurrently, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

/** The prompts outside the configuration, at its top, in a block, and in a block within that. */
type Prompts = readonly [exec: string, top: string, outer: string, inner: string]

const UNCLEAR = 'The moon is full'
const IN_DOUBT = { name: 'CommandFailed', message: /is unclear.* could have changed another block$/ }
const IOS: Prompts = ['r1#', 'r1(config)#', 'r1(config-router)#', 'r1(config-router-af)#']
const junos = (level: string) => `[edit${level}]\nops@r1# `
const PLATFORMS: Record<string, Prompts> = {
  'cisco-ios': IOS,
  'cisco-nxos': IOS,
  'cisco-xr': IOS,
  'cisco-asa': IOS,
  frr: IOS,
  'arista-eos': ['r1#', 'r1(config-s-a)#', 'r1(config-s-a-router)#', 'r1(config-s-a-router-af)#'],
  'huawei-vrp': ['<r1>', '[r1]', '[r1-bgp]', '[r1-bgp-af-ipv4]'],
  'hp-comware': ['<r1>', '[r1]', '[r1-bgp]', '[r1-bgp-ipv4]'],
  junos: ['ops@r1> ', junos(''), junos(' bgp'), junos(' bgp group')],
  fortios: ['r1 # ', 'r1 # ', 'r1 (policy) # ', 'r1 (1) # '],
}

/**
 * Returns a device on which `outer` and `inner` open their blocks. The line `odd` gets an unclear reply, and
 * leads to the prompt with the index `level`.
 */
function createRouter(prompts: Prompts, odd: string, level: number) {
  const [exec, top, outer, inner] = prompts
  const leaving = ['end', 'abort', 'return', 'exit configuration-mode'].map((line) => [line, exec])
  return fixedScript(
    exec,
    { [odd]: UNCLEAR },
    {
      configure: top,
      'system-view': top,
      ...Object.fromEntries(leaving),
      outer,
      inner,
      [odd]: prompts[level],
    },
  )
}

/** Resolves to whether the line `setting` was sent, and to the error's name. */
function configure(
  driver: string,
  lines: readonly string[],
  { level, ...options }: ConfigureOptions & { level: number },
) {
  const script = createRouter(PLATFORMS[driver] ?? IOS, lines.at(-2) ?? '', level)
  return withScript(script, { driver }, async ({ host, typed }) => {
    const outcome = await host.configure(lines, options).then(
      () => 'resolved',
      ({ name }: Error) => name,
    )
    return [typed.some((line) => line.trim() === 'setting'), outcome]
  })
}

const STOPPED = [false, 'CommandFailed']
const SENT = [true, 'resolved']

describe('after an unclear reply, configure()', () => {
  const cases: Record<
    string,
    [lines: string[], level: number, expected: unknown, options?: ConfigureOptions]
  > = {
    'sends no indented line if the prompt has stayed': [['outer', ' odd', '  setting'], 2, STOPPED],
    'sends no line after a usual opening line': [['outer', 'address-family odd', 'setting'], 2, STOPPED],
    'sends no line if the block was not left': [['outer', 'inner', 'quit', 'setting'], 3, STOPPED],
    'goes on if the prompt shows the block': [['outer', ' odd', '  setting'], 3, SENT],
    'goes on if the prompt shows that the block was left': [['outer', 'inner', 'quit', 'setting'], 2, SENT],
    'goes on after a plain setting': [['outer', ' odd', ' setting'], 2, SENT],
    "goes on with onUnclear: 'warn'": [['outer', ' odd', '  setting'], 2, SENT, { onUnclear: 'warn' }],
    "goes on with onError: 'continue'": [['outer', ' odd', '  setting'], 2, SENT, { onError: 'continue' }],
  }
  for (const [title, [lines, level, expected, options]] of Object.entries(cases))
    it(title, () =>
      captureWarnings(() =>
        Promise.all(
          Object.keys(PLATFORMS).map(async (driver) =>
            deepEqual(await configure(driver, lines, { level, ...options }), expected, driver),
          ),
        ),
      ),
    )

  it('sends no line if the device has gone up to an outer block', () =>
    captureWarnings(async () => {
      const lines = ['outer', ' inner', ' odd', '  setting']
      for (const level of [1, 2]) deepEqual(await configure('frr', lines, { level }), STOPPED)
    }))

  it('goes on after a setting that begins like a block', () =>
    captureWarnings(async () =>
      deepEqual(await configure('cisco-ios', ['outer', 'vrf forwarding a', 'setting'], { level: 2 }), SENT),
    ))

  it('saves nothing, and sends the block once the reply is declared as a remark', () =>
    withScript(createRouter(IOS, ' odd', 2), { driver: 'ios' }, async ({ host, typed }) => {
      const lines = ['outer', ' odd', '  setting']
      await captureWarnings(() => rejects(host.configure(lines, { save: true }), IN_DOUBT))
      deepEqual(typed.slice(-2), [' odd', 'end'])
      equal((await host.configure(lines, { remarks: [/moon/] })).length, 3)
    }))
})

describe('a command in the mode config', () => {
  const cases: Record<string, [output: string, command: string, isSent: boolean]> = {
    'stops before the lines of a block that has not opened': [UNCLEAR, 'outer\n odd\n  setting', false],
    'stops after a probable refusal': [`% ${UNCLEAR}`, 'outer\n odd\n setting', false],
    "stops after a refusal that only the driver's configuration knows": [
      'Bad mask /28',
      'outer\n odd\n setting',
      false,
    ],
    'goes on after other text': [UNCLEAR, 'outer\n odd\n setting', true],
  }
  itConcurrently(cases, ([output, command, isSent]) => {
    const script = fixedScript(IOS[0], { ' odd': output }, { configure: IOS[1], outer: IOS[2] })
    return withScript(script, { driver: 'ios' }, async ({ host, typed }) => {
      const { ok } = await host.run(`configure terminal\n${command}`)
      deepEqual([ok, typed.at(-1)?.trim()], [isSent, isSent ? 'setting' : 'odd'])
    })
  })

  it('rejects if it has not opened its block', () =>
    withScript(createRouter(IOS, 'address-family odd', 2), { driver: 'ios' }, async ({ host }) => {
      await host('configure terminal\nouter')
      await rejects(host('address-family odd'), { name: 'CommandFailed', message: /is unclear/ })
    }))
})

describe('a transcript with an unclear block', () => {
  const folder = freshFolder()
  const lines = ['outer', ' odd', '  setting']

  /** Records a change, and returns the transcript's file. */
  const record = (options: ConfigureOptions) =>
    withScript(createRouter(IOS, ' odd', 2), { driver: 'ios' }, async ({ host }) => {
      const file = join(folder(), 'transcript')
      host.record(file)
      await host.configure(lines, options).catch(() => {})
      return file
    })

  it('stops where the recording has stopped', () =>
    captureWarnings(async () => {
      await using replayed = device({ url: `replay://${await record({})}`, driver: 'ios' })
      await rejects(replayed.configure(lines), IN_DOUBT)
    }))

  it('goes on in format 2', () =>
    captureWarnings(async () => {
      const file = await record({ onUnclear: 'warn' })
      writeFileSync(file, readFileSync(file, 'utf8').replace(', format 3', ', format 2'))
      await using replayed = device({ url: `replay://${file}`, driver: 'ios' })
      equal((await replayed.configure(lines)).length, 3)
    }))
})
