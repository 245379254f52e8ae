import { deepEqual, doesNotMatch, equal, match, ok, rejects, throws } from 'node:assert/strict'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { config, Inventory, secret, Unevaluated } from '../../src/index.ts'
import { describeLogin, entriesOf, useInventoryFolder } from '../bed/inventories.ts'

describe('an Ansible inventory', () => {
  const { read, save } = useInventoryFolder()

  const local: readonly [host: string, group: string, url: string | RegExp][] = [
    ['r1 ansible_host=192.0.2.1', 'ansible_connection=local', 'ssh://192.0.2.1'],
    ['r1 ansible_host=192.0.2.1 ansible_connection=local', '', 'ssh://192.0.2.1'],
    ['r1 ansible_network_os=ios', 'ansible_connection=ansible.builtin.local', 'ssh://r1'],
    ['r1 ansible_network_os=dell_os10 ansible_connection=local', '', 'ssh://r1'],
    ['r1 ansible_host=127.0.0.1 ansible_port=2201', 'ansible_connection=local', 'ssh://127.0.0.1:2201'],
    ['localhost:2201', 'ansible_connection=local\nansible_network_os=eos', 'ssh://localhost:2201'],
    ['r1', 'ansible_connection=local', /may be another machine/],
    ['r1 ansible_host=127.0.0.1', 'ansible_connection=local', /may be another machine/],
    ['r1.example.org ansible_connection=local', '', /may be another machine/],
    ['192.0.2.1 ansible_connection=local', '', /may be another machine/],
    ['r1 ansible_connection=local', 'ansible_user=ada', /may be another machine/],
    ['localhost', 'ansible_connection=local\nansible_user=ada\nansible_network_os=ios', 'local://'],
    ['control ansible_host=127.0.0.1 ansible_connection=local', '', 'local://'],
  ]
  for (const [host, group, url] of local)
    it(`resolves "${host}" in a group with ${JSON.stringify(group)} to ${url}`, async () => {
      const [entry] = Object.values(await read({ hosts: `[a]\n${host}\n[a:vars]\n${group}\n[b]\nother` }))
      if (typeof url === 'string') equal(entry?.target.url, url)
      else match(describeLogin(entry), url)
    })

  it("follows Ansible's precedence: files over the inventory, and hosts over groups", async () => {
    const { r1, r2 } = await read({
      production: '[edge]\nr1 a=host b=host\nr2\n[edge:vars]\nc=group\nd=group\nansible_port=22',
      'group_vars/all': 'c: all file\nansible_user: nobody',
      'group_vars/edge/login.yml': 'ansible_user: ada\nansible_password: 0123\nansible_network_os: ios',
      'group_vars/edge/more/data.json': '{"b": "group file"}',
      'host_vars/r1.yaml': 'a: host file\nansible_ssh_port: 2201\nansible_ssh_user: grace',
    })
    deepEqual(r1?.data, { a: 'host file', b: 'host', c: 'all file', d: 'group' })
    deepEqual([r1, r2].map(describeLogin), [
      'ssh://grace@r1:2201 cisco-ios 0123',
      'ssh://ada@r2:22 cisco-ios 0123',
    ])
  })

  it('is recognised by its content, regardless of the file name', async () => {
    for (const name of ['inventory', 'lab.cfg', 'hosts.txt', 'site.prod', 'config'])
      deepEqual(Object.keys(await read({ [name]: '[edge]\nr1\n' })), ['r1'])
    deepEqual(Object.keys(await read({ staging: '# lab\nall:\n  hosts:\n    r1:2222:\n' })), ['r1'])
  })

  it('can be a folder', async () => {
    const folder = save({
      '1.ini': '[edge]\nr1 site=oslo',
      'more/2.yml': 'edge: {hosts: {r1: {site: rome}, r2: }}',
      '3.yml': 'all: {vars: {ansible_user: ada}}',
      'README.md': 'Not a host',
      'host_vars/r2.yml': 'ansible_port: 2202',
    })
    const { r1, r2, ...others } = await entriesOf(folder)
    deepEqual([r1?.data, r2?.target.url, others], [{ site: 'rome' }, 'ssh://ada@r2:2202', {}])
  })

  it('is refused if it is dynamic', async () => {
    await rejects(read({ 'a.yml': 'plugin: netbox.netbox.nb_inventory\ntoken: x' }), /dynamic.*--list/)
    await rejects(read({ inventory: '#!/bin/sh\necho {}' }), /dynamic.*--list/)
  })

  it('warns about ignored keys', async () => {
    const folder = save({ 'a.yml': 'all:\n  hosts: {r1: }\n  host: {r2: }\n  vars: {a: 1, a: 2}' })
    const { warnings } = await Inventory.read(join(folder, 'a.yml'))
    match(warnings.join('\n'), /a\.yml:4: "a" appears twice.*\n.*a\.yml:3: "host" is left out/)
  })

  it('warns if a trailing comment becomes part of an INI value, and rejects a YAML key with a no-break space', async () => {
    const folder = save({ hosts: 'r1\n[all:vars]\na=x # note\nb="x" # note\nc="x # y"' })
    match((await Inventory.read(folder)).warnings.join(), /^[^,]*hosts:3: as in Ansible,[^,]*$/)
    await rejects(read({ 'a.yml': 'all:\n hosts: r1\n vars:\n  a:\u00a0b' }), /a\.yml:4: .*no-break space/)
  })

  it('evaluates simple variable templates, and does not expose the secrets in them', async () => {
    process.env.DEVICE_TEST_USER = 'ada'
    const { r1 } = await read({
      hosts: 'r1',
      'group_vars/all.yml': [
        'ansible_host: "{{ inventory_hostname }}.{{ dns.domain }}"',
        `ansible_user: "{{ lookup('env', 'DEVICE_TEST_USER') }}"`,
        'ansible_password: "{{ vault_password }}"',
        "vault_password: !unsafe 'hid{{den}}'",
        'copy: "x{{ vault_password }}"',
        'dns: {domain: example.org}',
      ].join('\n'),
    }).finally(() => delete process.env.DEVICE_TEST_USER)
    equal(describeLogin(r1), 'ssh://ada@r1.example.org common hid{{den}}')
    doesNotMatch(inspect(r1, { depth: 9 }), /hid\{/)
  })

  const unevaluated = ['"{{ a | upper }}"', '"Rack {{ missing }}"', '"{% if a %}b{% endif %}"', '"{# a #}"']
  for (const value of [
    ...unevaluated,
    '"{{ open"',
    '"{{ v }}"',
    '__encrypt__YQ==',
    '!vault "$ANSIBLE_VAULT;1.1"',
  ])
    it(`never sends the unevaluated value ${value} to a device`, async () => {
      const files = {
        'a.yml': `all:\n  hosts:\n    r1: {v: ${value}, deep: [{v: ${value}}]}\n    r2: {ansible_password: ${value}}`,
      }
      const { r1, r2 } = await read(files)
      const found = r1?.data.v
      ok(found instanceof Unevaluated)
      doesNotMatch(JSON.stringify(r1?.data), /\{[{%#]|__encrypt|\$ANSIBLE/)
      throws(() => `location ${found}`, { name: 'InvalidInventory' })
      throws(() => config`location ${found as never}`, { name: 'InvalidTemplate' })
      match(describeLogin(r2), /a\.yml:4: password is (a template|encrypted).*--ask-password/)
      equal(
        describeLogin((await read(files, { defaults: { password: secret('asked') } })).r2),
        'ssh://r2 common asked',
      )
    })

  it('fails only the hosts that need an unreadable file', async () => {
    const { r1, r2, r3 } = await read({
      hosts: 'r1\nr2\n[locked]\nr3',
      'host_vars/r2.yml': 'a: [',
      'group_vars/locked.yml': '$ANSIBLE_VAULT;1.1;AES256\n3061',
    })
    equal(describeLogin(r1), 'ssh://r1 common')
    match(describeLogin(r2), /r2\.yml:1: /)
    match(describeLogin(r3), /locked\.yml cannot be read: it is encrypted .*--vault-password-file/)
  })

  it('takes jump hosts from paramiko and libssh proxy commands, and the user and port from ssh arguments', async () => {
    const lines = [
      `a ansible_paramiko_proxy_command='-o ProxyCommand="ssh -W %h:%p -q gate"'`,
      `b ansible_libssh_proxy_command='ssh %r@gate -W %h:830' ansible_user=ada`,
      `c ansible_ssh_common_args='-l grace -p 2 -F /ssh.conf -J gate' ansible_user=ada`,
      `d ansible_ssh_args='-l grace' ansible_user=ada`,
    ]
    const found = Object.values(await read({ hosts: lines.join('\n') })).map(({ target }) => [
      target.url,
      ...[target.jump ?? []].flat().map((each) => typeof each === 'object' && each.url),
      ...(target.sshConfig ? [target.sshConfig] : []),
    ])
    deepEqual(found, [
      ['ssh://a', 'ssh://gate'],
      ['ssh://ada@b:830', 'ssh://ada@gate'],
      ['ssh://ada@c:2', 'ssh://gate', '/ssh.conf'],
      ['ssh://grace@d'],
    ])
  })

  it('is refused if its ranges would expand to too many hosts', async () => {
    await rejects(read({ hosts: 'a[1:99999]\nb[1:99999]\nc[1:99999]' }), /hosts:2: at most 100000 devices/)
  })

  it("may have Ansible's groups in a .txt file, but not in a .csv file", async () => {
    deepEqual(Object.keys(await read({ 'hosts.txt': '[web]\nweb1' })), ['web1'])
    await rejects(read({ 'hosts.csv': '[web]\nweb1' }), /no header line/)
  })

  it("uses the local shell for each of this machine's names, if a group's connection is local", async () => {
    for (const name of ['127.0.0.1', '::1', hostname()]) {
      const entries = await read({ 'hosts.ini': `[web]\n${name}\n[web:vars]\nansible_connection=local` })
      equal(entries[name]?.target.url, 'local://')
    }
  })
})
