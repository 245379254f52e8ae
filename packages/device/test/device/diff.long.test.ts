import { deepEqual } from 'node:assert/strict'
import fc from 'fast-check'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, secret } from '../../src/index.ts'
import { frrConfiguration } from '../bed/configurations.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'

/** Lists each line with its enclosing blocks, because the device decides the order within a block. */
function pathsOf(text: string): string[] {
  const open: string[] = []
  const lines = text.split('\n').filter((line) => !/^(|!|end|exit.*|frr .*|Current .*)$/.test(line.trim()))
  return lines
    .map((line) => {
      open.splice(line.search(/\S/), open.length, line.trim())
      return open.join(' > ')
    })
    .sort()
}

describeWith('frr', HAS_FRR, 'the diff of random FRRouting configurations', function () {
  this.timeout(300_000)
  it('brings a real router to each configuration in turn', async () => {
    const router = await startRouter('bgpd')
    const sw1 = device({
      url: `telnet://:zebra@127.0.0.1:${router.port}/frr`,
      secrets: { enable: secret('zebrapw') },
    })
    try {
      for (const wanted of fc.sample(frrConfiguration, { seed: 25, numRuns: 25 })) {
        await sw1.configure(await sw1.diff(wanted))
        deepEqual(pathsOf(await sw1('show running-config')), pathsOf(wanted))
        deepEqual(await sw1.diff(wanted), [])
      }
    } finally {
      await sw1.close()
      await router.stop()
    }
  })
})
