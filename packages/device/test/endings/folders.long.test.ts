import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import type { TransferProgress } from '../../src/index.ts'
import { captureWarnings } from '../bed/warnings.ts'
import { failureOf } from './cell.ts'
import { createEnding, describeMatrix, ENDINGS, SSH, waysFor } from './matrix.ts'

const recursive = true
const TREE = String.raw`umask 22; mkdir -p app/a/b/empty; cd app; head -c 1500000 /dev/urandom >a/big; : >a/b/none; ln -s ../big a/b/link
  for each in $(seq 120) -x 'grüße *' 'back\slash' "it's
two lines" .hidden; do echo x >"./$each"; done; chmod 755 1; chmod 600 2`
const sh = (cwd: string, script: string) => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' })
const describeTree = (folder: string) =>
  sh(folder, "find . -mindepth 1 -printf '%p %y %m %l\n' -type f -exec cksum {} + | sort")

describeMatrix('the transfer of a folder', (scenario) => {
  for (const way of ['openssh', 'jump-ssh2', 'agent'] as const)
    scenario('keeps names, contents, modes and links, also if it is repeated', [way], async (cell) => {
      const [host, { near, far }] = [await cell.createDevice(), cell]
      sh(near, TREE)
      for (const remote of [`${far}/`, `${far}/app`]) {
        const reports: TransferProgress[] = []
        const up = await host.upload(`${near}/app`, remote, {
          recursive,
          progress: (each) => reports.push(each),
        })
        const down = await host.download(`${far}/app/`, `${near}/back`, { recursive })
        for (const copy of [`${far}/app`, `${near}/back`])
          equal(describeTree(copy), describeTree(`${near}/app`))
        deepEqual(
          [reports[0], reports.at(-1)],
          [0, 1_500_250].map((bytes) => ({ bytes, total: 1_500_250 })),
        )
        deepEqual(
          [up.files, down.files, down.bytes, down.checksum, down.skipped],
          [127, 127, up.bytes, up.checksum, []],
        )
        match(String(up.checksum), /^sha256:/)
      }
    })

  for (const name of ENDINGS.filter((each) => each !== 'a timeout'))
    scenario(`leaves nothing locally after ${name}`, waysFor(name, SSH), async (cell) => {
      const [host, ending] = [await cell.createDevice(), createEnding(name, cell)]
      sh(cell.far, TREE)
      cell.link.stallAfter(300_000, ending.act)
      await failureOf(
        ending.run((options) => host.download(cell.far, `${cell.near}/copy`, { recursive, ...options })),
        ...ending.errors,
      )
      deepEqual(readdirSync(cell.near), [])
    })

  scenario('reports special files, and links that lead out', ['ssh2'], async (cell) => {
    const host = await cell.createDevice()
    sh(cell.far, 'mkfifo pipe; ln -s "$PWD" absolute; ln -s .. up; ln -s . self; ln -s self/.. chain')
    const warnings = await captureWarnings(async () => {
      deepEqual((await host.download(cell.far, cell.near, { recursive })).skipped?.toSorted(), [
        'absolute',
        'chain',
        'pipe',
        'up',
      ])
      deepEqual(readdirSync(cell.near), ['self'])
      deepEqual((await host.upload(cell.far, cell.near, { recursive })).skipped, ['pipe'])
    })
    equal(warnings.length, 2)
  })

  scenario('does not write through a local link', ['ssh2'], async (cell) => {
    const host = await cell.createDevice()
    sh(cell.far, 'mkdir folder; echo new | tee file >folder/file')
    sh(cell.near, 'mkdir copy outside; ln -s ../outside copy/folder; ln -s ../outside/file copy/file')
    await rejects(host.download(cell.far, `${cell.near}/copy`, { recursive }), /is a link here, but a folder/)
    sh(cell.near, 'rm copy/folder')
    await host.download(cell.far, `${cell.near}/copy`, { recursive })
    deepEqual(readdirSync(`${cell.near}/outside`), [])
  })

  scenario('writes a single file through a local link', ['ssh2'], async (cell) => {
    sh(cell.far, 'echo new >file')
    sh(cell.near, 'echo old >target; ln -s target file')
    await (await cell.createDevice()).download(`${cell.far}/file`, cell.near, { recursive })
    equal(readFileSync(`${cell.near}/target`, 'utf8'), 'new\n')
  })

  scenario('accepts a file that has grown, but not one that has changed', ['ssh2'], async (cell) => {
    const [host, file] = [await cell.createDevice(), `${cell.far}/log`]
    const download = (change: typeof appendFileSync) =>
      host.download(cell.far, cell.near, {
        recursive,
        progress: ({ bytes }) => bytes > 0 && change(file, 'b'),
      })
    writeFileSync(file, 'a')
    await download(appendFileSync)
    await rejects(download(writeFileSync), /another sha256 checksum/)
    equal(readFileSync(`${cell.near}/log`, 'utf8'), 'a')
    await rejects(
      host.upload(cell.far, cell.near, { recursive, progress: () => appendFileSync(file, 'c') }),
      /has changed/,
    )
  })

  scenario('copies a single file, and reports a missing source or parent', ['ssh2'], async (cell) => {
    const [host, options] = [await cell.createDevice(), { recursive, checksum: false }]
    await host.upload(import.meta.filename, `${cell.far}/file`, options)
    await host.download(`${cell.far}/file`, cell.near, options)
    await failureOf(host.download(`${cell.far}/none`, `${cell.near}/none`, options), 'TransferFailed')
    equal(
      (await failureOf(host.upload(cell.near, `${cell.far}/a/b`, options), 'TransferFailed')).delivered,
      false,
    )
    deepEqual(readdirSync(cell.near), ['file'])
  })
})
