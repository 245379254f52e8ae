import { deepEqual, equal, match, notEqual, rejects } from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import {
  chownSync,
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { until } from '../../../../test/helpers/until.ts'
import { type Cell, failureOf } from './cell.ts'
import { createEnding, describeMatrix, ENDINGS, SSH, waysFor } from './matrix.ts'

const DATA = randomBytes(1 << 20)

/** Creates a source and an existing destination, and returns their paths. */
function createFiles(
  cell: Cell,
  direction: 'upload' | 'download',
  data: Uint8Array | string = DATA,
): [string, string] {
  const [near, far] = [`${cell.near}/file`, `${cell.far}/file`]
  const [from, to] = direction === 'upload' ? [near, far] : [far, near]
  writeFileSync(from, data)
  writeFileSync(to, 'good')
  return [from, to]
}

function assertUnchanged(cell: Cell): void {
  deepEqual([readdirSync(cell.near), readFileSync(`${cell.near}/file`, 'utf8')], [['file'], 'good'])
}

describeMatrix('a transfer', (scenario) => {
  for (const protocol of ['sftp', 'scp'] as const) {
    for (const name of ENDINGS.filter((each) => each !== 'a timeout')) {
      scenario(`by ${protocol} keeps the local file after ${name}`, waysFor(name, SSH), async (cell) => {
        const [host, ending] = [await cell.createDevice(), createEnding(name, cell)]
        const files = createFiles(cell, 'download')
        cell.link.stallAfter(300_000, ending.act)
        await failureOf(
          ending.run((options) => host.download(...files, { protocol, ...options })),
          ...ending.errors,
        )
        assertUnchanged(cell)
      })

      scenario(
        `by ${protocol} may have changed the device after ${name}`,
        waysFor(name, SSH),
        async (cell) => {
          const [host, ending] = [await cell.createDevice(), createEnding(name, cell)]
          const files = createFiles(cell, 'upload')
          // Stall as soon as the server has truncated the file, which it does before it replies to the open
          // request
          cell.link.stallWhen(() => statSync(files[1]).size !== 'good'.length, ending.act)
          const upload = ending.run((options) => host.upload(...files, { protocol, ...options }))
          equal((await failureOf(upload, ...ending.errors)).delivered, 'unknown')
        },
      )
    }

    scenario(`by ${protocol} has changed nothing if the device refuses the file`, ['ssh2'], async (cell) => {
      const upload = (await cell.createDevice()).upload(import.meta.filename, `${cell.far}/none/file`, {
        protocol,
      })
      equal((await failureOf(upload, 'TransferFailed')).delivered, false)
    })

    if (isLinux)
      scenario(`by ${protocol} fails if the device's disk is full`, ['ssh2'], async (cell) => {
        const [host, [from]] = [await cell.createDevice(), createFiles(cell, 'upload')]
        await failureOf(host.upload(from, '/dev/full', { protocol, checksum: false }), 'TransferFailed')
      })

    scenario(`by ${protocol} fails if the file is emptied meanwhile`, ['ssh2'], async (cell) => {
      const [from, to] = createFiles(cell, 'download', Buffer.alloc(32 << 20))
      const options = { protocol, checksum: false, progress: () => truncateSync(from) }
      await failureOf((await cell.createDevice()).download(from, to, options), 'TransferFailed')
      assertUnchanged(cell)
    })

    scenario(`by ${protocol} copies an empty file with a backslash in its name`, ['ssh2'], async (cell) => {
      writeFileSync(`${cell.far}/back\\slash`, '')
      await (await cell.createDevice()).download(`${cell.far}/back\\slash`, cell.near, { protocol })
      deepEqual(readdirSync(cell.near), ['back\\slash'])
    })
  }

  if (isLinux)
    scenario('of a virtual file is whole by sftp, and fails by scp', ['openssh'], async (cell) => {
      const [host, [, to]] = [await cell.createDevice(), createFiles(cell, 'download')]
      await failureOf(host.download('/proc/version', to, { protocol: 'scp' }), 'TransferFailed')
      assertUnchanged(cell)
      await host.download('/proc/version', to)
      equal(readFileSync(to, 'utf8'), readFileSync('/proc/version', 'utf8'))
    })

  scenario('runs in order with commands and other transfers', ['openssh', 'agent'], async (cell) => {
    const [host, [from, to]] = [await cell.createDevice(), createFiles(cell, 'download', 'new')]
    const copy = `${cell.far}/copy`
    const [, , text] = await Promise.all([
      host.download(from, to),
      host.upload(to, copy),
      host(`cat ${copy}`),
    ])
    equal(text, 'new')
  })

  scenario('does not begin if it is cancelled in the queue', SSH, async (cell) => {
    const [host, controller] = [await cell.createDevice(), new AbortController()]
    const first = host('true')
    const upload = host.upload(import.meta.filename, `${cell.far}/file`, { signal: controller.signal })
    controller.abort()
    equal((await failureOf(upload, 'Cancelled')).delivered, false)
    await Promise.all([first, host('true')])
    equal(existsSync(`${cell.far}/file`), false)
  })

  scenario('reports that the variables of its session are lost', ['ssh2'], async (cell) => {
    const host = await cell.createDevice()
    await host('export A=1')
    cell.link.cut()
    await until(() => host.mode === null)
    match(
      (await failureOf(host.download(...createFiles(cell, 'download')), 'ConnectionLost')).message,
      /variables/,
    )
    assertUnchanged(cell)
  })

  scenario('reports that loss before an upload replaces its file', ['ssh2'], async (cell) => {
    const host = await cell.createDevice()
    await host('export A=1')
    cell.link.cut()
    await until(() => host.mode === null)
    const { delivered } = await failureOf(host.upload(...createFiles(cell, 'upload')), 'ConnectionLost')
    deepEqual([delivered, statSync(`${cell.far}/file`).size], [false, 'good'.length])
  })

  scenario('keeps the local file if progress throws', SSH, async (cell) => {
    const progress = () => {
      throw new RangeError('mine')
    }
    await rejects(
      (await cell.createDevice()).download(...createFiles(cell, 'download'), { progress }),
      RangeError,
    )
    assertUnchanged(cell)
  })

  scenario(
    'may have changed the device if the local file changes meanwhile',
    ['ssh2', 'agent'],
    async (cell) => {
      const [from, to] = createFiles(cell, 'upload')
      const upload = (await cell.createDevice()).upload(from, to, { progress: () => truncateSync(from) })
      notEqual((await failureOf(upload, 'TransferFailed')).delivered, false)
    },
  )

  scenario('keeps the owner, group and mode of the local file', ['ssh2'], async (cell) => {
    const [from, to] = createFiles(cell, 'download')
    const { uid, gid } = statSync(to)
    if (uid === 0) chownSync(to, 2001, 100)
    else chownSync(to, uid, process.getgroups?.().find((each) => each !== gid) ?? gid)
    const before = statSync(to)
    await (await cell.createDevice()).download(from, to)
    const after = statSync(to)
    deepEqual(
      [after.uid, after.gid, after.mode, after.size],
      [before.uid, before.gid, before.mode, DATA.length],
    )
  })
})
