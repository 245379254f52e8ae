import { deepEqual, ok, rejects } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, secret } from '../../src/index.ts'
import { HAS_FRR, type IsolatedRouter, type Router, startIsolatedRouter, startRouter } from '../bed/frr.ts'
import { FRR_LINES } from '../bed/frr-lines.ts'
import { hasProgram } from '../bed/programs.ts'
import { captureWarnings } from '../bed/warnings.ts'

describeWith('frr and script', HAS_FRR && hasProgram('script'), 'configure() on FRRouting', function () {
  this.timeout(600_000)
  // Two routers get the same lines: one from the package, and one from vtysh
  let own: IsolatedRouter
  let oracle: IsolatedRouter
  const routers: Pick<Router, 'stop'>[] = []
  before(async () => {
    const daemons = ['staticd', 'bgpd', 'ospfd']
    own = await startIsolatedRouter(daemons)
    routers.push(own)
    oracle = await startIsolatedRouter(daemons)
    routers.push(oracle)
  })
  after(() => Promise.all(routers.map((each) => each.stop())))

  const isAccepted = (lines: readonly string[]) =>
    new Promise<boolean>((resolve) => {
      const commands = ['configure terminal', ...lines].flatMap((line) => ['-c', line])
      const options = { env: { ...process.env, VTYSH_HISTFILE: '/dev/null' } }
      const folders = ['--vty_socket', oracle.folder, '--config_dir', oracle.folder]
      execFile('vtysh', [...folders, ...commands], options, (error) => resolve(error === null))
    })

  it('rejects an overlong line, and marks a line with non-ASCII text as unclear', async () => {
    const router = await startRouter('bgpd')
    routers.push(router)
    await using host = device({
      url: `telnet://:zebra@127.0.0.1:${router.port}/frr`,
      secrets: { enable: secret('zebrapw') },
    })
    await rejects(host.configure(`route-map ${'x'.repeat(5000)}`), /cuts it after 4095\. Nothing was sent/)
    await captureWarnings(async () =>
      deepEqual(
        (await host.configure(['route-map M permit 1', 'description Büro'])).map(({ unclear }) => unclear),
        [false, true],
      ),
    )
  })

  it('never reports ok for a line that vtysh rejects, or a refusal for a line that vtysh accepts', async () => {
    await using host = device({ url: own.url, driver: 'frr' })
    const wrong: string[] = []
    const counts = { accepted: 0, rejected: 0 }
    await captureWarnings(async () => {
      for (const [block, text] of FRR_LINES)
        for (const line of text.split(/\n */)) {
          const lines = [...block, line]
          const reply = (await host.configure(lines, { onError: 'continue' }))[block.length]
          const expected = (await isAccepted(lines)) ? 'accepted' : 'rejected'
          counts[expected]++
          const isRight = expected === 'accepted' ? reply?.ok || reply?.unclear : reply?.ok === false
          if (!isRight) wrong.push(`${line} is ${expected}: ${reply?.text}`)
        }
    })
    deepEqual(wrong, [])
    ok(counts.accepted >= 50 && counts.rejected >= 50, JSON.stringify(counts))
  })
})
