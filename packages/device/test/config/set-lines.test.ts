import { deepEqual } from 'node:assert/strict'
import { diffSetLines } from '../../src/config/set-lines.ts'

const diff = (running: string, wanted: string) => diffSetLines(running.trim(), wanted.trim())

describe('the diff of Junos configurations', () => {
  it('is empty for equal configurations', () => {
    const lines = 'set version 21.4R1\nset system host-name r1\n'
    deepEqual(diff(lines, `## Last commit: now\n${lines.replaceAll('\n', '\r\n')}`), [])
  })

  it('deletes the shortest path that is no longer wanted', () => {
    const running = `
set interfaces ge-0/0/0 unit 0 family inet address 10.0.0.1/24
set interfaces ge-0/0/1 description "to rome"
set interfaces ge-0/0/1 unit 0 family inet address 10.0.1.1/24`
    deepEqual(diff(running, 'set interfaces ge-0/0/0 unit 0 family inet address 10.0.0.1/24'), [
      'delete interfaces ge-0/0/1',
    ])
  })

  it('deletes a single-valued option without its value, and a list entry by its name', () => {
    const running = `
set system host-name r1
set system name-server 10.0.0.8
set system name-server 10.0.0.9
set interfaces ge-0/0/0 disable
set interfaces ge-0/0/0 mtu 9000`
    const wanted = `
set system host-name r2
set system name-server 10.0.0.8
set interfaces ge-0/0/0 mtu 1500`
    deepEqual(diff(running, wanted), [
      'delete system host-name',
      'delete system name-server 10.0.0.9',
      'delete interfaces ge-0/0/0 disable',
      'delete interfaces ge-0/0/0 mtu',
      'set system host-name r2',
      'set interfaces ge-0/0/0 mtu 1500',
    ])
  })

  it('moves terms into the wanted order', () => {
    const term = (name: string) => `set firewall filter in term ${name} then accept\n`
    deepEqual(diff(term('ssh') + term('old') + term('rest'), term('ntp') + term('ssh') + term('rest')), [
      'delete firewall filter in term old',
      'set firewall filter in term ntp then accept',
      'insert firewall filter in term ntp before term ssh',
    ])
  })

  it('activates a statement that is no longer inactive, unless it is deleted', () => {
    const running = `
set protocols ospf area 0 interface ge-0/0/0
set protocols rip group a neighbor ge-0/0/1
deactivate protocols ospf
deactivate protocols rip group a`
    deepEqual(diff(running, 'set protocols ospf area 0 interface ge-0/0/0'), [
      'activate protocols ospf',
      'delete protocols rip',
    ])
  })
})
