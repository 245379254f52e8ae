import { deepEqual, equal, notEqual, ok } from 'node:assert/strict'
import { inspect } from 'node:util'
import { until } from '../../../../test/helpers/until.ts'
import { ConnectionLost, type Device } from '../../src/index.ts'
import {
  BlockRouter,
  IOS,
  IOS_XR,
  JUNOS,
  MOMENTS,
  type Moment,
  type Platform,
  VRP,
  type Way,
} from '../bed/block-router.ts'
import { describeNeeding } from '../bed/programs.ts'
import { captureWarnings } from '../bed/warnings.ts'

interface Change {
  readonly platform: Platform
  run(host: Device): Promise<unknown>
  /** The settings after an undisturbed change. */
  readonly running: readonly string[]
}

const buildLines = (leave: string) => [
  ...['block a', 'add 1', 'block b', 'add 2', leave],
  ...['add 3', leave, 'add 4'],
]
const running = ['block a: add 1', 'block a: block b: add 2', 'block a: add 3', 'add 4']
const COMMIT: Change = { platform: JUNOS, run: (host) => host.configure(buildLines('exit')), running }
/** Has fewer lines, because each cut needs two logins. */
const SHORT_COMMIT: Change = {
  platform: JUNOS,
  run: (host) => host.configure(['block a', 'add 1', 'exit', 'add 2']),
  running: ['block a: add 1', 'add 2'],
}
const TRIAL: Change = {
  platform: JUNOS,
  run: (host) => host.configure(['add 1'], { confirm: 5 }).then(() => host.confirm()),
  running: ['add 1'],
}
const CHANGES: Record<string, Change> = {
  'a commit on Junos': COMMIT,
  'a trial commit and its confirmation on Junos': TRIAL,
  'a commit on IOS XR': { ...COMMIT, platform: IOS_XR },
  'a block with an unknown prompt on IOS XR': {
    platform: IOS_XR,
    run: (host) => host.configure(['block unknown', 'add 1', 'exit', 'add 2']),
    running: ['block unknown: add 1', 'add 2'],
  },
  'a saved change on IOS': {
    platform: IOS,
    run: (host) => host.configure(buildLines('exit'), { save: true }),
    running,
  },
  'a change on VRP 5': { platform: VRP, run: (host) => host.configure(buildLines('quit')), running },
}

/** Resolves to the lines of an undisturbed change. */
function listLines(change: Change, way: Way): Promise<string[]> {
  const router = new BlockRouter(change.platform)
  return router.use(way, async (host) => {
    await change.run(host)
    deepEqual(router.running, change.running)
    return [...router.lines]
  })
}

/** Runs a change whose session ends at one moment of its line `index`, and checks that the outcome is true. */
function checkCut(
  change: Change,
  way: Way,
  { index, moment }: { index: number; moment: Moment },
): Promise<void> {
  const router = new BlockRouter(change.platform)
  return router.use(way, async (host) => {
    const states: string[] = []
    host.on('state', (state) => states.push(state))
    router.endsAt = (_, now) => now === moment && router.lines.length === index + 1
    const error = await change.run(host).then(
      () => null,
      (cause: unknown) => cause,
    )
    ok(error === null || error instanceof ConnectionLost, inspect(error))
    const count = router.running.length
    const isWhole = error === null || (change.platform.hasCandidate && count > 0)
    deepEqual(router.running, isWhole ? change.running : change.running.slice(0, count))
    if (count > 0 && change !== TRIAL) notEqual(error?.delivered, false)
    await until(() => states.includes('closed'))
    equal(await host('show clock'), 'noon')
  })
}

async function cutAtEachLine(change: Change, way: Way): Promise<void> {
  const failures: string[] = []
  const lines = await listLines(change, way)
  const cutAt = (line: string, index: number) =>
    MOMENTS.map((moment) =>
      checkCut(change, way, { index, moment }).catch((error: unknown) =>
        failures.push(`line ${index + 1}, "${line}", after its ${moment}: ${error}`),
      ),
    )
  // A prompt that is directly followed by the end counts as an unclear reply, which causes a warning
  await captureWarnings(() => Promise.all(lines.flatMap(cutAt)))
  deepEqual(failures, [])
}

describe('a change whose session ends at any line succeeds as a whole, or fails with ConnectionLost', function () {
  this.timeout(300_000)
  for (const [title, change] of Object.entries(CHANGES))
    for (const way of ['telnet', 'reset'] as const) it(`${title} (${way})`, () => cutAtEachLine(change, way))

  it('a commit on Junos (ssh2)', () => cutAtEachLine(SHORT_COMMIT, 'ssh2'))

  describeNeeding(['ssh'], 'with OpenSSH', () => {
    it('a commit on Junos', () => cutAtEachLine(SHORT_COMMIT, 'openssh'))
  })
})
