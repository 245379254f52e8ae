import { deepEqual, doesNotMatch, equal, ok } from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { detect } from '../../src/device/detect.ts'
import { backupOf, findDriver, isDriverName } from '../../src/drivers/registry.ts'
import { createReplayScript, findRecordedCommand, type Recording, readRecordings } from '../bed/recordings.ts'
import { itConcurrently, withScript } from '../bed/scripted.ts'
import { xterm } from '../bed/xterm.ts'

/**
 * A folder with sessions recorded at real devices: `spec/model/data` of Oxidized, and replay sessions of
 * scrapli_cfg. They are no package, so the tests are skipped without.
 */
const { DEVICE_RECORDINGS, NTC_TEMPLATES_TESTS } = process.env
/** Platform names that are not driver names. */
const DRIVERS: Readonly<Record<string, string>> = {
  apcaos: 'apc-aos',
  arubainstant: 'aruba-instant',
  firelinuxos: 'cisco-ftd',
  fortigate: 'fortios',
  h3c: 'comware',
}
/** Hashes, and the placeholders that recorders use for secrets. */
const SECRET =
  /^(?!.*(Serial|Cryptochecksum|ssh-rsa)).*(AAAAAAAAAABBBB|PASSREMOVED|CMNTREMOVED|SECR3T|PASSW0RD|\$\d[a-z]?\$)/m

const normalizeLines = (lines: readonly string[]) =>
  lines.map((line) => line.replace(/\s+/g, ' ').trim()).filter(Boolean)

/** Renders a reply with xterm.js. A pager after a wrapped line has its own row, which is not compared. */
async function renderReply({ replies }: Recording, command: string): Promise<string[]> {
  const bytes = (replies.get(command) ?? []).join('').replace(/.\[7mlines [\d-]+ .\[m.\[K\r.\[K/g, '')
  const terminal = new xterm.Terminal({
    cols: 200,
    scrollback: bytes.split('\n').length + Math.ceil(bytes.length / 200),
    convertEol: true,
    allowProposedApi: true,
  })
  await new Promise<void>((resolve) => terminal.write(Buffer.from(bytes, 'latin1'), resolve))
  const { active } = terminal.buffer
  const lines: string[] = []
  for (let row = 0; row < active.length; row++) {
    const line = active.getLine(row)
    lines.push((line?.isWrapped ? lines.pop() : '') + (line?.translateToString() ?? ''))
  }
  terminal.dispose()
  return normalizeLines(lines)
}

async function check(recording: Recording): Promise<void> {
  const driver = findDriver(DRIVERS[recording.platform] ?? recording.platform)
  const script = createReplayScript(recording)
  await withScript(script, {}, async ({ host }) => {
    for (const command of recording.replies.keys())
      deepEqual(
        normalizeLines((await host.run(command)).text.split('\n')),
        await renderReply(recording, command),
        command,
      )
    const probe = findRecordedCommand(recording, driver.detect?.command ?? '')
    const hasVersion = probe !== undefined && (await renderReply(recording, probe)).length > 1
    equal(await host.detect(), hasVersion ? driver.name : 'common')
  })
  const { commands = [], volatile = [] } = backupOf(driver) ?? {}
  const command = commands.map((each) => findRecordedCommand(recording, each)).find(Boolean)
  if (command === undefined) return
  const expected = (await renderReply(recording, command)).filter(
    (line) => !volatile.some((each) => each.test(line)),
  )
  await withScript(script, { driver: driver.name }, async ({ host }) => {
    const whole = await host.backup()
    deepEqual(normalizeLines(whole.split('\n')), expected)
    const hidden = await host.backup({ secrets: 'hide' })
    doesNotMatch(hidden, SECRET)
    equal(hidden.split('\n').length, whole.split('\n').length)
  })
}

describe('sessions recorded on real devices yield the expected outputs, driver and backup:', function () {
  this.timeout(180_000)
  if (DEVICE_RECORDINGS === undefined) return void it('DEVICE_RECORDINGS names no folder')
  const recordings = readRecordings(DEVICE_RECORDINGS)
  it('finds at least one recording', () => ok(recordings.length > 0))
  itConcurrently(Object.fromEntries(recordings.map((each) => [each.name, each])), check)
})

/** The first two are filed under the wrong platform. ICOS does not identify itself. */
const DETECTION_EXCEPTIONS: Readonly<Record<string, string>> = {
  aruba_os: 'hp-procurve',
  hp_procurve: 'aruba-instant',
  broadcom_icos: 'common',
}

describe('the sample outputs of ntc-templates', function () {
  this.timeout(180_000)
  if (NTC_TEMPLATES_TESTS === undefined) return void it('NTC_TEMPLATES_TESTS names no folder')
  it("are detected as their platform's driver, or as common for a platform without a driver", async () => {
    const folder = join(NTC_TEMPLATES_TESTS, 'tests')
    const found = new Set<string>()
    for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      const [, platform = '', command = ''] =
        /^(\w+).((?:show|display)_version|get_system_status|show_system_info).[^/\\]*\.raw$/.exec(file) ?? []
      if (command === '') continue
      const text = readFileSync(join(folder, file), 'utf8').replaceAll('\r', '')
      const reply = { status: null, isComplete: true, isRefused: false }
      const run = async (typed: string) => ({
        ...reply,
        text: typed === command.replaceAll('_', ' ') ? text : '',
      })
      const driver = await detect(run, { mode: 'exec', prompt: 'r1#', isShell: false })
      const own = isDriverName(platform) ? findDriver(platform) : null
      if (driver !== (DETECTION_EXCEPTIONS[platform] ?? (own?.detect === undefined ? 'common' : own.name)))
        found.add(`${file}: ${driver}`)
    }
    deepEqual([...found], [])
  })
})
