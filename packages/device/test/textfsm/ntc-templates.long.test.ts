import { deepEqual, ok } from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parse as parseYaml } from 'yaml'
import { itIf } from '../../../../test/helpers/skip.ts'
import { findDriver } from '../../src/drivers/registry.ts'
import { withScript } from '../bed/scripted.ts'

/**
 * The outputs that ntc-templates has recorded, with the rows that it expects:
 * `tests/PLATFORM/COMMAND/NAME.raw` and `.yml`. The variable names a clone, or a folder with its `templates`
 * and `tests`. It is no package, so the tests are skipped without.
 */
const { NTC_TEMPLATES_TESTS } = process.env

/** Lists the paths in a platform's folder, without their extensions. */
function recordedOutputs(folder: string): string[][] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const paths = files.filter((file) => file.endsWith('.raw')).map((file) => file.slice(0, -4).split(/[\\/]/))
  return paths.filter((path) => path.length === 2 && existsSync(join(folder, `${join(...path)}.yml`)))
}

/** Has a fake device print each output, and resolves to those whose rows differ from the recorded ones. */
function findMismatches(folder: string, platform: string): Promise<string[]> {
  let output = ''
  const sign = findDriver(platform).name === 'vyos' ? '>' : '#'
  const script = { prompt: `device-under-test${sign}`, reply: () => output }
  // The fake device is not a shell, so it cannot report the exit statuses that the driver linux needs
  const driver = platform === 'linux' ? 'common' : platform
  return withScript(script, { driver, platform }, async ({ host }) => {
    await host.open()
    const problems: string[] = []
    for (const [command = '', name = ''] of recordedOutputs(folder)) {
      const file = join(folder, command, name)
      const expected = parseYaml(readFileSync(`${file}.yml`, 'utf8')).parsed_sample ?? []
      output = readFileSync(`${file}.raw`, 'latin1').replace(/\r?\n$/, '')
      try {
        const rows = (await host.run(command.replaceAll('_', ' '))).rows()
        if (!isDeepStrictEqual(rows, expected)) problems.push(`${file}: other rows`)
      } catch (error) {
        problems.push(`${file}: ${error}`)
      }
    }
    return problems
  })
}

describe('parsing the recorded outputs of ntc-templates', function () {
  if (!NTC_TEMPLATES_TESTS) return void itIf('NTC_TEMPLATES_TESTS', false)('of each platform', () => {})
  this.timeout(300_000)
  const top = join(NTC_TEMPLATES_TESTS, 'tests')
  const platforms = readdirSync(top, { withFileTypes: true })
    .filter((each) => each.isDirectory() && recordedOutputs(join(top, each.name)).length > 0)
    .map(({ name }) => name)
  const { NTC_TEMPLATES_DIR } = process.env
  before(() => {
    process.env.NTC_TEMPLATES_DIR = NTC_TEMPLATES_TESTS
  })
  after(() => {
    if (NTC_TEMPLATES_DIR === undefined) delete process.env.NTC_TEMPLATES_DIR
    else process.env.NTC_TEMPLATES_DIR = NTC_TEMPLATES_DIR
  })

  it('covers at least one platform', () => ok(platforms.length > 0))
  for (const platform of platforms)
    it(platform, async () => deepEqual(await findMismatches(join(top, platform), platform), []))
})
