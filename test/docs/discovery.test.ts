// The section "The namespace zbeacon" of docs/guide/discovery.md.

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { zcert } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'
import { describeNetwork, useNetwork } from '../zbeacon/network.ts'
import { programsOf } from './blocks.ts'

/** Collects garbage, and then prints the number of live beacons. The service keeps no reference to its beacon. */
const COLLECT = `
  import { liveHandles } from '$src/index.ts'
  import { collectRepeatedly } from '$test/helpers/gc.ts'
  await collectRepeatedly(5)
  console.log(liveHandles('zbeacon'))
`

describeNetwork('the programs with zbeacon in the guide', () => {
  useNetwork()
  const folder = freshFolder()
  const [service = '', client = ''] = programsOf('discovery.md')
    .filter(({ text }) => text.includes('zbeacon.new'))
    .map(({ text }) => text.replace("'czmq'", "'$src/index.ts'"))
  const runClient = (timeout: number) =>
    runCode(client.replaceAll('5000', String(timeout)), { cwd: folder() })

  beforeEach(() => {
    for (const name of ['service', 'ada']) {
      using certificate = zcert.new()
      zcert.save(certificate, join(folder(), name))
    }
    mkdirSync(join(folder(), 'clients'))
    copyFileSync(join(folder(), 'ada'), join(folder(), 'clients', 'ada'))
  })

  it('find each other, and the service ends on SIGTERM', async () => {
    const started = Promise.withResolvers<ChildProcess>()
    const served = runCode(service, { cwd: folder(), onStart: started.resolve })
    const child = await started.promise
    const found = await runClient(50_000).finally(() => child.kill('SIGTERM'))
    assert.deepEqual(found, { code: 0, signal: null, stdout: 'found you\n', stderr: '' })
    assert.deepEqual(await served, { code: 0, signal: null, stdout: '', stderr: '' })
  })

  it('find each other after a garbage collection', async () => {
    const collected = Promise.withResolvers<ChildProcess>()
    const served = runCode(service.replace(/^(?=while )/m, COLLECT), {
      cwd: folder(),
      onOutput: (_, child) => collected.resolve(child),
    })
    const child = await Promise.race([collected.promise, served.then(({ stderr }) => assert.fail(stderr))])
    const found = await runClient(50_000).finally(() => child.kill('SIGTERM'))
    assert.deepEqual(found, { code: 0, signal: null, stdout: 'found you\n', stderr: '' })
    assert.deepEqual(await served, { code: 0, signal: null, stdout: '1\n', stderr: '' })
  })

  it('give up without a service', async () => {
    const { code, stderr } = await runClient(1)
    assert.equal(code, 1)
    assert.match(stderr, /No service has announced itself/)
  })
})
