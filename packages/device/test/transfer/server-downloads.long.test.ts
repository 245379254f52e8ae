import { deepEqual } from 'node:assert/strict'
import { ROUTES } from '../bed/routes.ts'
import { describeWithSftp, proftpd, subsystem } from '../bed/sftp-servers.ts'
import { fillFolder, observe, readTree } from '../bed/trees.ts'

const SCRIPT =
  'mkdir sub; printf text >a; ln -s a link; ln -s ../a sub/up; ln -s ../elsewhere out; ln -s /a absolute'
const LINKS = { link: '-> a', 'sub/up': '-> ../a', out: '-> ../elsewhere', absolute: '-> /a' }
const INSIDE = ['link', 'sub/up']

/** Each server, with the links that it lets a download copy from the home folder and from any other. */
const CASES = [
  ['an OpenSSH without lsetstat', subsystem('sftp-server', (path) => `${path} -P lsetstat`), INSIDE, INSIDE],
  ['gesftpserver', subsystem('gesftpserver'), INSIDE, INSIDE],
  ['ProFTPD', proftpd(), ['link'], []],
] as const

for (const [name, server, fromHome, fromOthers] of CASES)
  describeWithSftp(server, `the download of a folder from ${name}`, ({ home, local, open }) => {
    for (const route of ROUTES)
      it(`copies each link unchanged, or reports it as skipped (${route})`, async () => {
        const host = open(route)
        for (const remote of ['.', 'reports', './reports/', `${home}/reports`]) {
          fillFolder(home, remote === '.' ? SCRIPT : `mkdir reports; cd reports; ${SCRIPT}`)
          fillFolder(local, '')
          const copied: readonly string[] = remote === '.' ? fromHome : fromOthers
          const skipped = Object.keys(LINKS).filter((path) => !copied.includes(path))
          const links = Object.entries(LINKS).filter(([path]) => copied.includes(path))
          const outcome = await observe(() => host.download(remote, local, { recursive: true }))
          deepEqual(readTree(local), { a: 'text', ...Object.fromEntries(links) }, remote)
          deepEqual(outcome, { skipped: skipped.sort(), codes: ['CZMQ_DEVICE_SKIPPED'] }, remote)
        }
      })
  })
