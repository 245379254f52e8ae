import { equal } from 'node:assert/strict'
import { EtcdStore, JournalStore, type Store } from '@czmq/remote'
import { describeWithEtcd, EtcdServer } from '../../../../test/helpers/etcd.ts'
import { useMachines } from './machines.ts'

describe('A restarted nameserver', () => {
  const { folder, nameserver, host, find, also } = useMachines()

  /** Asserts that a restarted nameserver still knows the hosts, and that engines in use are unaffected. */
  const survives = async (open: () => Promise<Store>) => {
    const address = `ipc://${folder()}/names`
    const first = await nameserver({ address, store: await open() })
    await host({ nameserver: address })
    const engines = await find({ nameserver: address })
    await engines.at(0)?.set({ a: 5 })
    await first.close()
    equal(await engines.at(0)?.get('a'), 5)
    await nameserver({ address, store: await open() })
    const others = await find({ nameserver: address })
    equal(await others.run(() => 7), 7)
    equal(await engines.at(0)?.get('a'), 5)
  }

  it('restores hosts from its journal', () => survives(() => JournalStore.open(`${folder()}/journal`)))

  describeWithEtcd('with etcd', () => {
    it('restores hosts from etcd', async () => {
      const etcd = also(await EtcdServer.make())
      await survives(() => EtcdStore.open({ endpoints: etcd.endpoint, timeout: 60_000 }))
    })
  })
})
