// The data in these tests is laid out as the stores first wrote it. Every release must open it.

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { EtcdStore, JournalStore } from '../../src/index.ts'
import { describeEtcd } from '../helpers/etcd.ts'

const RECORD =
  '{"service":"/é","address":["tcp://127.0.0.1:1"],"interfaces":["com.foo.thing"],"metadata":["x"],"key":null,"boot":"boot","expires":4102444800000,"lease":60000,"version":{"epoch":1,"count":0,"origin":"test"},"legacyAddress":"tcp://127.0.0.1:2","data":{"site":"rome"},"tagged":true}'
const JOURNAL = `czmq-names 1
243ce55c {"put":${RECORD}}
98124959 {"put":{"service":"/b","address":["tcp://127.0.0.1:1"],"interfaces":["com.foo.thing"],"metadata":[],"key":null,"boot":"boot","expires":4102444800000,"lease":60000,"version":{"epoch":1,"count":0,"origin":"test"}}}
8f2c73f0 {"gone":"/b"}
`

describe('a journal in the first format', () => {
  const folder = freshFolder()

  it('opens with every field, and without its deleted names', async () => {
    const path = join(folder(), 'names')
    writeFileSync(path, JOURNAL)
    const store = await JournalStore.open(path)
    const records = store.list()
    await store.close()
    assert.deepEqual(records, [JSON.parse(RECORD)])
    assert.equal(store.damaged, 0)
  })
})

describeEtcd('a record of etcd in the first format', function (etcd) {
  this.timeout(180_000)

  it('is found under the default prefix, with every field', async () => {
    const base64 = (text: string): string => Buffer.from(text).toString('base64')
    await etcd().ask('kv/put', { key: base64('/czmq/names//é'), value: base64(RECORD) })
    const store = await EtcdStore.open({ endpoints: etcd().endpoint, timeout: 60_000 })
    const records = store.list()
    await store.close()
    // etcd ends the lease, so a reader estimates `expires` by its own clock
    assert.deepEqual(records, [{ ...JSON.parse(RECORD), expires: records[0]?.expires }])
  })
})
