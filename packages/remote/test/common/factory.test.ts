import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import { Daemon, EtcdStore, JournalStore, Nameserver } from '../../src/index.ts'
import { PyroGateway } from '../../src/pyro.ts'
import { TestBed } from '../../src/testing.ts'

describe('a class with an asynchronous factory method', () => {
  it('throws ERR_ILLEGAL_CONSTRUCTOR when called with new, and the message names the factory method', () => {
    for (const Class of [Daemon, Nameserver, HttpGateway, PyroGateway, TestBed, JournalStore, EtcdStore])
      assert.throws(() => Reflect.construct(Class, [{ address: 'tcp://127.0.0.1:*' }]), {
        code: 'ERR_ILLEGAL_CONSTRUCTOR',
        message: new RegExp(`Use await \\w+\\.${'open' in Class ? 'open' : 'start'}\\(`),
      })
  })
})
