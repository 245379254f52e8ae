import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import { Daemon, EtcdStore, JournalStore, Nameserver } from '../../src/index.ts'
import { PyroGateway } from '../../src/pyro.ts'
import { TestBed } from '../../src/testing.ts'

describe('a class that is created asynchronously', () => {
  it('throws an error that names its factory method if it is called with new', () => {
    for (const Class of [Daemon, Nameserver, HttpGateway, PyroGateway, TestBed, JournalStore, EtcdStore])
      assert.throws(() => Reflect.construct(Class, [{ address: 'tcp://127.0.0.1:*' }]), {
        code: 'ERR_ILLEGAL_CONSTRUCTOR',
        message: new RegExp(`Use await \\w+\\.${'open' in Class ? 'open' : 'start'}\\(`),
      })
  })
})
