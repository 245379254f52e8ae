// A file changes before step N of its transfer, for every N. A call that resolves must have copied one whole version,
// or at least the old bytes of a log. A call that rejects must leave what docs/files.md says.
//
// A row is a kind of transfer and a change, with or without a checksum, directly or through an agent. By default, a
// share of the rows runs, chosen in rotation. With DEVICE_MATRIX=all, every row runs.

import { deepEqual, equal, match, ok } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { whileClosesFail } from '../../../../test/helpers/failing-close.ts'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { SEED } from '../../../../test/helpers/random.ts'
import { type Device, DeviceError, device, type TransferOptions, type Transferred } from '../../src/index.ts'
import { type AgentDevice, startAgentFor } from '../bed/agent.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_STEPPING_SERVER, type SteppingServer, startSteppingServer } from '../bed/stepping-server.ts'

interface Kind {
  readonly direction: 'upload' | 'download'
  readonly options: TransferOptions
  /** An upload reads ahead, so only a large source is still being read when its first data arrives. */
  readonly isLarge?: boolean
}

const UPLOADS: Readonly<Record<string, TransferOptions>> = {
  file: {},
  'file by SCP': { protocol: 'scp' },
  folder: { recursive: true },
  'folder in place': { recursive: true, inPlace: true },
}
const KINDS = new Map<string, Kind>(
  Object.entries(UPLOADS).flatMap(([name, options]): [string, Kind][] => [
    [`upload of a ${name}`, { direction: 'upload', options }],
    [`upload of a large ${name}`, { direction: 'upload', options, isLarge: true }],
    ...(options.inPlace
      ? []
      : [[`download of a ${name}`, { direction: 'download', options }] satisfies [string, Kind]]),
  ]),
)
const CHANGES = [
  ...['replaced by a larger one', 'replaced by a smaller one', 'replaced by one of its size'],
  ...['overwritten by a larger one', 'overwritten by a smaller one', 'overwritten by one of its size'],
  ...['appended to', 'truncated', 'removed', 'cut off'],
]
const WAYS = ['directly', 'through an agent'] as const
/** One row in this many runs. It is prime, so that the rotation reaches each value of each dimension. */
const ROW_INTERVAL = process.env.DEVICE_MATRIX === 'all' ? 1 : 13
const [EARLIER_COPY, OLD_TIME] = [Buffer.from('the earlier copy'), 1e9]

const createNoise = (seed: string, outputLength: number) =>
  createHash('shake128', { outputLength }).update(seed).digest()

function createNextVersion(change: string, old: Buffer): Buffer {
  if (change === 'appended to') return Buffer.concat([old, createNoise('more', 100_000)])
  if (change === 'truncated') return old.subarray(0, 1000)
  if (change === 'removed' || change === 'cut off') return old
  return createNoise(
    'new',
    old.length + (/larger/.test(change) ? 100_000 : /smaller/.test(change) ? -5000 : 0),
  )
}

interface Row extends Kind {
  readonly host: Device
  readonly change: string
  readonly old: Buffer
  readonly next: Buffer
}

describeWith(
  'sftp-server, scp or script',
  HAS_STEPPING_SERVER,
  'a file that changes during its transfer',
  function () {
    this.timeout(300_000)
    const { path: home, remove } = testFolder()
    const [from, to] = [`${home}/from`, `${home}/to`]
    const [source, copy] = [`${from}/data`, `${to}/data`]
    let server: SteppingServer
    let agent: AgentDevice
    let direct: Device
    before(async () => {
      server = await startSteppingServer(home)
      const place = {
        url: server.url,
        transport: 'ssh2',
        sshConfig: 'none',
        knownHosts: `${home}/known`,
      } as const
      direct = device(place)
      agent = await startAgentFor(place)
    })
    after(async () => {
      await direct.close()
      await agent.stop()
      await server.stop()
      remove()
    })

    function createRow(name: string, change: string, way: (typeof WAYS)[number], checksum = true): Row {
      const kind = KINDS.get(name)
      ok(kind)
      const old = createNoise('old', kind.isLarge ? 6_500_000 : 40_000)
      const host = way === 'directly' ? direct : agent.host
      return {
        ...kind,
        options: { ...kind.options, checksum },
        host,
        change,
        old,
        next: createNextVersion(change, old),
      }
    }

    function replaceSource(content: Buffer, time: number): void {
      fs.writeFileSync(`${home}/next`, content)
      fs.utimesSync(`${home}/next`, time, time)
      fs.renameSync(`${home}/next`, source)
    }

    function applyChange({ change, old, next }: Row): void {
      if (change.startsWith('replaced'))
        replaceSource(next, OLD_TIME + (change.endsWith('and time') ? 0 : 60))
      else if (change.startsWith('overwritten')) fs.writeFileSync(source, next)
      else if (change === 'appended to') fs.appendFileSync(source, next.subarray(old.length))
      else if (change === 'truncated') fs.truncateSync(source, next.length)
      else if (change === 'removed') fs.rmSync(source)
      else server.cut()
    }

    /** Copies once, and calls `beforeStep` at each step. Resolves to the call's result or error. */
    async function transfer(
      row: Row,
      beforeStep: SteppingServer['beforeStep'],
    ): Promise<Transferred | Error> {
      for (const each of [from, to]) {
        fs.rmSync(each, { recursive: true, force: true })
        fs.mkdirSync(each)
      }
      replaceSource(row.old, OLD_TIME)
      fs.writeFileSync(copy, EARLIER_COPY)
      server.beforeStep = beforeStep
      const paths: [string, string] = row.options.recursive ? [from, to] : [source, copy]
      const result = await row.host[row.direction](...paths, row.options).catch((error: Error) => error)
      server.beforeStep = () => {}
      await server.settle()
      if (row.change === 'cut off') await Promise.all([direct.close(), agent.host.close()])
      return result
    }

    /** Resolves to the outcome for each step. A large file changes only at its first data. */
    async function tryEachStep(row: Row): Promise<string[]> {
      const outcomes: string[] = []
      while (!row.isLarge || outcomes.length === 0) {
        let stepsLeft = outcomes.length + 1
        const result = await transfer(row, (step) => {
          if ((step === 'data' || !row.isLarge) && --stepsLeft === 0) applyChange(row)
        })
        const outcome = judge(row, result)
        if (stepsLeft > 0) {
          equal(outcome, 'old', `An undisturbed copy has failed: ${result}`)
          break
        }
        const mayLeaveFile = row.direction === 'upload' && row.change === 'cut off'
        outcomes.push(mayLeaveFile || fs.readdirSync(to).length === 1 ? outcome : 'a temporary file is left')
      }
      return outcomes
    }

    function identifyCopy({ old, next, change }: Row): string {
      const bytes = fs.readFileSync(copy)
      if (bytes.equals(EARLIER_COPY)) return 'unchanged'
      if (bytes.equals(old)) return 'old'
      if (bytes.equals(next)) return 'new'
      if (!bytes.equals(next.subarray(0, bytes.length))) return 'mixed'
      return change === 'appended to' && bytes.length > old.length ? 'grown' : 'cut'
    }

    const judge = (row: Row, result: Transferred | Error): string =>
      result instanceof Error ? judgeFailure(row, result) : judgeSuccess(row, result)

    function judgeSuccess(row: Row, { bytes, checksum, files }: Transferred): string {
      const version = identifyCopy(row)
      if (row.change === 'removed' && files === 0 && version === 'unchanged') return 'new'
      const content = fs.readFileSync(copy)
      const sum = files ? '' : createHash('sha256').update(content).digest('hex')
      const isSumRight = row.options.checksum ? checksum?.startsWith(`sha256:${sum}`) : checksum === null
      return isSumRight && bytes === content.length ? version : 'the result does not describe the copy'
    }

    function judgeFailure(row: Row, error: Error): string {
      if (!(error instanceof DeviceError) || error.name === 'Timeout') return String(error)
      const version = identifyCopy(row)
      if (version === 'unchanged') return 'failed'
      if (row.direction === 'download' || error.delivered === false)
        return `failed, but left a ${version} copy`
      const isNamed = row.options.inPlace && /may be partial: .*data"/.test(error.message)
      return !row.options.recursive || isNamed || version === 'old'
        ? 'failed'
        : `failed, but left a ${version} copy`
    }

    /** Lists the wrong copies that scp makes, too, if a file is overwritten while it is open. */
    function listLimits({ direction, change, options }: Row): string[] {
      if (direction === 'upload' || !/^overwritten/.test(change)) return []
      const limits = options.checksum || /smaller/.test(change) ? [] : ['mixed']
      // SCP sends the size first. The start of a larger version then looks like a log that has grown
      return options.protocol === 'scp' && /larger/.test(change) ? [...limits, 'cut'] : limits
    }

    let turn = SEED
    for (const name of KINDS.keys())
      for (const change of CHANGES)
        for (const way of WAYS)
          for (const checksum of [true, false])
            if (turn++ % ROW_INTERVAL === 0)
              it(`is copied whole or not at all: ${name}, ${change}, ${way}${checksum ? '' : ', no checksum'}`, async () => {
                const row = createRow(name, change, way, checksum)
                const outcomes = await tryEachStep(row)
                const allowed = ['old', 'new', 'grown', 'failed', ...listLimits(row)]
                ok(
                  outcomes.length > 0 && outcomes.every((each) => allowed.includes(each)),
                  outcomes.join(', '),
                )
              })

    for (const way of WAYS) {
      for (const change of ['replaced by a larger one', 'replaced by a smaller one'])
        it(`is downloaded if it is ${change} between its folder's listing and its turn, ${way}`, async () => {
          const row = createRow('download of a folder', change, way)
          const result = await transfer(row, (step) => step === 'open' && applyChange(row))
          equal(judge(row, result), 'new')
        })

      for (const name of ['upload of a large folder', 'upload of a large folder in place'])
        for (const change of ['replaced by one of its size and time', 'removed'])
          it(`is finished in its old version: ${name}, ${change}, ${way}`, async () =>
            equal(String(await tryEachStep(createRow(name, change, way))), 'old'))
    }

    it('is not downloaded while a program is still writing it anew', async () => {
      const row = createRow('download of a folder', 'truncated', 'directly')
      const result = await transfer(row, (step) => {
        if (step === 'open') applyChange(row)
        if (step === 'command') fs.appendFileSync(source, 'more')
      })
      match(String(result), /^TransferFailed: .* another sha256 checksum/)
    })

    it('is not downloaded while it is written anew, even if another file is removed', async () => {
      const row = createRow('download of a folder', 'truncated', 'directly')
      const options = { ...row.options, onError: 'continue' } as const
      let hasListed = false
      const result = await transfer({ ...row, options }, (step) => {
        if (step === 'other' && !hasListed) fs.writeFileSync(`${from}/lock`, 'locked')
        if (step === 'open') {
          hasListed = true
          applyChange(row)
        }
        if (step === 'command' && hasListed) {
          fs.appendFileSync(source, 'more')
          fs.rmSync(`${from}/lock`, { force: true })
        }
      })
      ok(!(result instanceof Error), String(result))
      deepEqual(result.failed?.map(({ path }) => path).sort(), ['data', 'lock'])
      equal(identifyCopy(row), 'unchanged')
    })

    it('is closed after the upload of its folder has failed', async () => {
      equal(String(await tryEachStep(createRow('upload of a large folder', 'cut off', 'directly'))), 'failed')
      if (!isLinux) return
      const { dev, ino } = fs.statSync(source)
      const files = fs
        .readdirSync('/proc/self/fd')
        .map((name) => fs.statSync(`/proc/self/fd/${name}`, { throwIfNoEntry: false }))
      ok(!files.some((each) => each?.dev === dev && each.ino === ino))
    })

    for (const name of ['upload of a file', 'upload of a folder'])
      it(`is uploaded even if it fails to close: ${name}`, async () => {
        const row = createRow(name, 'removed', 'directly')
        const result = await whileClosesFail(source, () => transfer(row, () => {}))
        equal(judge(row, result), 'old')
      })
  },
)
