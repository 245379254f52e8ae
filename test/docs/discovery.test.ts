// The section "The namespace zbeacon" of docs/guide/discovery.md.

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { runCode } from '../helpers/child.ts'
import { describeNetwork, useNetwork } from '../zbeacon/network.ts'
import { programsOf } from './blocks.ts'

/** Collects garbage after the program's module has run, and then prints the number of live beacons. */
const COLLECT = `
  import { liveHandles } from '$src/index.ts'
  import { collectRepeatedly } from '$test/helpers/gc.ts'
  setImmediate(() => collectRepeatedly(5).then(() => console.log(liveHandles('zbeacon'))))`

describeNetwork('the programs with zbeacon in the guide', () => {
  useNetwork()
  const [service = '', client = ''] = programsOf('discovery.md')
    .filter(({ text }) => text.includes('zbeacon.new'))
    .map(({ text }) => text.replace("'czmq'", "'$src/index.ts'"))

  it('find each other after a garbage collection', async () => {
    let onCollected = (_child: ChildProcess): void => {}
    const collected = new Promise<ChildProcess>((resolve) => {
      onCollected = resolve
    })
    const served = runCode(service + COLLECT, { onOutput: (_, child) => onCollected(child) })
    const child = await Promise.race([collected, served.then(({ stderr }) => assert.fail(stderr))])
    const found = await runCode(client).finally(() => child.kill('SIGTERM'))
    assert.deepEqual(found, { code: 0, signal: null, stdout: 'found you\n', stderr: '' })
    assert.deepEqual(await served, { code: 0, signal: null, stdout: '1\n', stderr: '' })
  })
})
