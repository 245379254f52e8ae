import { deepEqual, equal, rejects } from 'node:assert/strict'
import { readFileSync, statSync, watch, writeFileSync } from 'node:fs'
import { until } from '../../../../test/helpers/until.ts'
import { PACKET_TYPE } from '../../src/transfer/sftp-packets.ts'
import { describeWithSftp, subsystem } from '../bed/sftp-servers.ts'
import { checkServer, fillFolder, upload } from '../bed/trees.ts'

const denying = (requests: string) => subsystem('sftp-server', (path) => `${path} -P ${requests}`)
const relay = (name: string) => `'${process.execPath}' '${import.meta.dirname}/../bed/${name}.mjs'`

for (const [name, server] of Object.entries({
  OpenSSH: subsystem('sftp-server'),
  'an OpenSSH without lsetstat': denying('lsetstat'),
}))
  describeWithSftp(server, `a link on ${name}`, (bed) => {
    for (const [replacement, script] of Object.entries({
      link: 'ln -s r2 current',
      file: 'printf new >current',
    }))
      it(`is replaced with a ${replacement} in one step`, async () => {
        fillFolder(bed.local, script)
        fillFolder(bed.home, 'printf old >r1; ln -s r1 current')
        const events: (string | null)[] = []
        const watcher = watch(bed.home, (_, changed) => events.push(changed))
        try {
          await bed.open('ssh2').upload(bed.local, '.', { recursive: true })
          writeFileSync(`${bed.home}/end`, '')
          await until(() => events.includes('end'))
        } finally {
          watcher.close()
        }
        // A removal would be a second event
        equal(events.filter((each) => each === 'current').length, 1)
      })
  })

describeWithSftp(denying('symlink'), 'a link on an OpenSSH that denies symlink', (bed) => {
  it('stays if its replacement cannot be created', async () => {
    await rejects(
      upload(bed, bed.open('ssh2'), ['ln -s r2 current', 'ln -s r1 current']),
      /Permission denied/,
    )
    checkServer(bed, { current: '-> r1' })
  })
})

describeWithSftp(
  subsystem('sftp-server', (path) => `${relay('sftp-readlink')} | ${path} -P lsetstat`),
  'a file on a server that answers readlink for every path',
  (bed) => {
    it('is not taken for a link, and so keeps its mode', async () => {
      await upload(bed, bed.open('ssh2'), ['printf new >a', 'printf old >a; chmod 600 a'])
      checkServer(bed, { a: 'new' })
      equal(statSync(`${bed.home}/app/a`).mode & 0o777, 0o600)
    })
  },
)

/** The requests for one existing file and one link. Those of a line share a round trip. */
const ROUNDS: readonly (readonly (keyof typeof PACKET_TYPE)[])[] = [
  ['init'],
  ['extended'],
  ['stat'],
  ['realpath'],
  ['extended', 'symlink'],
  ['lstat'],
  ['open'],
  ['fstat'],
  ['fsetstat'],
  ['write'],
  ['close', 'stat'],
  ['extended'],
  ['symlink'],
  ['extended'],
]
const COUNTS = ROUNDS.map(({ length }) => length).join(' ')

describeWithSftp(
  subsystem('sftp-server', (path) => `${relay('sftp-rounds')} ../requests ${COUNTS} | ${path}`),
  'the upload of a folder to a current OpenSSH',
  (bed) => {
    it('takes no round trip to find out how the server treats links', async () => {
      await upload(bed, bed.open('ssh2'), [
        'printf new >a; ln -s a current',
        'printf old >a; ln -s r1 current',
      ])
      checkServer(bed, { a: 'new', current: '-> a' })
      deepEqual(
        readFileSync(`${bed.home}/../requests`, 'utf8').trim().split('\n'),
        ROUNDS.map((round) => round.map((name) => PACKET_TYPE[name]).join(' ')),
      )
    })
  },
)
