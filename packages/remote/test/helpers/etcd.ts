import { describeWithEtcd, EtcdServer } from '../../../../test/helpers/etcd.ts'
import { EtcdStore } from '../../src/index.ts'

/** An etcd server that opens nameserver stores. */
export class Etcd extends EtcdServer {
  #prefixes = 0

  /** Opens a store whose keys no other test uses. */
  fresh(): Promise<EtcdStore> {
    this.#prefixes++
    return this.open()
  }

  /** Opens another store with the same keys as the previous one. */
  open(): Promise<EtcdStore> {
    return EtcdStore.open({ endpoints: this.endpoint, prefix: this.prefix, timeout: 60_000 })
  }

  get prefix(): string {
    return `/test/${this.#prefixes}/`
  }
}

/** Defines a suite whose tests share an etcd server. */
export function describeEtcd(title: string, body: (this: Mocha.Suite, etcd: () => Etcd) => void): void {
  describeWithEtcd(title, function () {
    let etcd: Etcd
    before(async () => {
      etcd = await Etcd.make()
    })
    after(() => etcd.close())
    body.call(this, () => etcd)
  })
}
