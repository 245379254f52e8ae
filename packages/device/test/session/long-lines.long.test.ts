import { deepEqual, equal, rejects } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type Device, device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeNeeding } from '../bed/programs.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'

const LINE_LIMIT_BYTES = 256 * 1024

/** Words that differ, so that a lost or repeated piece changes the checksum. */
function generateWords(bytes: number): string {
  const words = Array.from({ length: Math.ceil(bytes / 100) }, (_, at) => `é${at}`.padEnd(98, 'x'))
  return Buffer.from(words.join(' '))
    .subarray(0, bytes)
    .toString()
    .replace(/[ \ufffd]$/, 'x')
}

async function checkWhole(host: Device, sizes: readonly number[]): Promise<void> {
  for (const size of sizes) {
    const text = generateWords(size - 'echo  | md5sum'.length)
    const sum = createHash('md5').update(`${text}\n`).digest('hex')
    equal(await host(`echo ${text} | md5sum`), `${sum}  -`, `${size} bytes`)
  }
}

for (const shell of ['bash', 'dash', 'zsh', 'tcsh', 'fish', 'busybox sh'])
  describeNeeding([shell.split(' ')[0] ?? '', 'script'], `a long line in ${shell}`, function () {
    this.timeout(300_000)
    const { path, remove } = testFolder()
    const url = `local:///usr/bin/env -i -C ${path} HOME=${path} TERM=dumb LANG=C.UTF-8 PATH=/usr/bin:/bin ${shell}`
    const host = device({ url, driver: 'linux' }, { timeout: 60_000 })
    before(() => {
      // Without these, fish reads all manual pages, and zsh offers to write a startup file
      mkdirSync(join(path, '.local/share/fish/generated_completions'), { recursive: true })
      mkdirSync(join(path, '.zshrc'))
    })
    after(async () => {
      await host.close()
      remove()
    })

    it('arrives whole', () => checkWhole(host, [1000, 1001, 1025, 4095, 4096, 5000, LINE_LIMIT_BYTES]))

    it("reports its exit status, and affects the shell's state", async () => {
      const filler = `echo ${'x'.repeat(5000)} >/dev/null`
      equal((await host.run(`${filler}; sh -c 'exit 3'`)).status, 3)
      await host(`${filler}; cd /usr`)
      equal(await host('pwd'), '/usr')
    })

    it('arrives whole between other commands', async () =>
      equal(await host(`echo "one"\necho '${'x'.repeat(4999)}' | wc -c\necho three`), 'one\n5000\nthree'))

    it("is rejected if it exceeds the length limit, and none of the command's lines are sent", async () => {
      await rejects(host(`touch ${path}/early\necho ${'x'.repeat(LINE_LIMIT_BYTES)}`), {
        name: 'InvalidTemplate',
        message: /the limit is 262144\. Nothing was sent/,
        delivered: false,
      })
      deepEqual([existsSync(join(path, 'early')), await host('echo next')], [false, 'next'])
    })

    it('is a single line in a transcript, which can be replayed', async () => {
      const command = `echo ${'x'.repeat(5999)} | wc -c`
      await host.close()
      host.record(join(path, 'transcript'))
      equal(await host(command), '6000')
      await using replayed = device(`replay://${path}/transcript`)
      equal(await replayed(command), '6000')
    })

    it("can be replayed as a script's second line", async () => {
      const command = `echo start\necho ${'x'.repeat(2999)} | wc -c`
      await host.close()
      host.record(join(path, 'script'))
      equal(await host(command), 'start\n3000')
      await using replayed = device(`replay://${path}/script`)
      equal(await replayed(command), 'start\n3000')
    })

    if (shell !== 'fish' && shell !== 'tcsh')
      it('arrives whole in a here-document, or is rejected', async () => {
        const sent = host(`cat >${path}/file <<END\n${generateWords(9000)}\nEND`)
        if (shell === 'busybox sh') return rejects(sent, /only as a separate command\. Nothing was sent/)
        await sent
        equal(readFileSync(join(path, 'file'), 'utf8'), `${generateWords(9000)}\n`)
      })
  })

describeNeeding(['script'], 'a long line', () => {
  it('is rejected if the terminal of the running program could truncate it', async () => {
    await using host = device('local:///bin/sh')
    await rejects(host('read x', { answers: [[/^/, 'x'.repeat(4096)]] }), /may cut an answer/)
    await host(`sh -c 'while printf "app> "; read -r line; do test -z "$line" || echo \${#line}; done'`, {
      newPrompt: true,
    })
    equal(await host('x'.repeat(4095)), '4095')
    await rejects(host('x'.repeat(4096)), /a terminal may cut it after 4095\. Nothing was sent/)
  })
})

describeWith('sshd', HAS_SSHD, 'a long line over ssh', () => {
  for (const transport of ['openssh', 'ssh2'] as const)
    it(`arrives whole with ${transport}`, async () => {
      const sshd = await startSshd()
      try {
        await using host = device({ ...sshd.place, transport })
        await checkWhole(host, [4096, LINE_LIMIT_BYTES])
      } finally {
        await sshd.stop()
      }
    })
})
