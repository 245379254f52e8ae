import { deepEqual, equal } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { until } from '../../../../test/helpers/until.ts'
import { python } from '../../src/index.ts'
import { HAS_PYTHON } from '../started.ts'
import { useMachines } from './machines.ts'

/** `remember` notes a weak reference to its argument, and `listKept` returns the names of those still alive. */
const LANGUAGES = {
  node: {
    isThere: true,
    remember: (table: { name: string }) => {
      const scope = globalThis as { tables?: WeakRef<object>[] }
      scope.tables = [...(scope.tables ?? []), new WeakRef(table)]
    },
    listKept: async () => {
      const [v8, vm] = [await import('node:v8'), await import('node:vm')]
      v8.setFlagsFromString('--expose-gc')
      vm.runInNewContext('gc')()
      const { tables = [] } = globalThis as { tables?: WeakRef<{ name: string }>[] }
      return tables.flatMap((each) => each.deref()?.name ?? [])
    },
  },
  python: {
    isThere: HAS_PYTHON,
    remember: python(`
      import sys, weakref
      class Marker: pass
      def remember(table):
          table['marker'] = marker = Marker()
          marker.name = table['name']
          sys.markers = [*getattr(sys, 'markers', []), weakref.ref(marker)]`),
    listKept: python(`
      import gc, sys
      def list_kept():
          gc.collect()
          return [each().name for each in sys.markers if each()]`),
  },
}

for (const language of ['node', 'python'] as const)
  describeWith('python3', LANGUAGES[language].isThere, `A session's ${language} engine`, function () {
    this.timeout(180_000)
    const { remember, listKept } = LANGUAGES[language]
    const { nameserver: startNameserver, host, find } = useMachines()

    it('releases the arguments of a program that has left, and keeps all else', async () => {
      const { address: nameserver } = await startNameserver()
      await host({ nameserver })
      const join = (name: string) =>
        find({ nameserver, language, session: 'lab', setup: [remember, { name }] })
      const [leaving, staying] = [await join('leaving'), await join('staying')]
      const readKept = async () => (await staying.run(listKept)) as string[]
      await leaving.at(0)?.set({ variable: 5 })
      deepEqual(await readKept(), ['leaving', 'staying'])
      await leaving.close()
      await until(async () => !(await readKept()).includes('leaving'), { interval: 50 })
      deepEqual(await readKept(), ['staying'])
      equal(await staying.at(0)?.get('variable'), 5)
    })
  })
