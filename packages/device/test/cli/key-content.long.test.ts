import { deepEqual, doesNotMatch, match, notEqual, throws } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { inspect } from 'node:util'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device, Inventory, type Secret, secret } from '../../src/index.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'
import { assertHidden, KEYS } from '../bed/keys.ts'

const FILES: readonly (readonly [name: string, text: string])[] = [
  ['a.csv', 'host,identity\nweb1,KEY\nweb2,id\n'],
  ['a.csv', 'host,identity,port\nweb1,KEY,22\n'],
  ['a.csv', 'host,identity\nweb1,"KEY"\n'],
  ['a.yaml', 'web1:\n  host: web1\n  identity: KEY\n'],
  ['a.yaml', 'web1:\n  host: web1\n  identity: |\nKEY\n'],
  ['a.yaml', 'all:\n  hosts:\n    web1:\n      ansible_ssh_private_key_file: KEY\n'],
  ['a.json', '[{ "host": "web1", "identity": "KEY" }]'],
  ['a.json', '[{ "host": "web1", "identity": KEY }]'],
  ['a.ini', 'web1 ansible_ssh_private_key_file=KEY\n'],
  ['a.ini', 'web1\n[all:vars]\nansible_ssh_private_key_file=KEY\n'],
  ['a.ini', 'web1 ansible_ssh_common_args="-o ProxyCommand=\'ssh -i KEY -W %h:%p gate\'"\n'],
  ['ssh_config', 'Host web1\nIdentityFile KEY\n'],
]

describe('a private key in the place of a path', () => {
  const { path, remove } = testFolder()
  const put = (name: string, text: string) => {
    writeFileSync(`${path}/${name}`, text)
    return `${path}/${name}`
  }
  const listMessages = (reading: Promise<Inventory>) =>
    reading.then(
      (all) => [all.warnings, [...all].map(({ name, error }) => [name, error])],
      (error: unknown) => error,
    )
  after(remove)

  for (const [name, text] of FILES)
    it(`is not shown for the inventory ${JSON.stringify(text)}`, async () => {
      for (const key of Object.values(KEYS))
        assertHidden(key, await listMessages(Inventory.read(put(name, text.replace('KEY', key.trim())))))
    })

  it('leaves the other devices of a table usable', async () => {
    const all = await Inventory.read(
      put('a.csv', `host,identity\nweb1,${KEYS.OPENSSH}web2,"${KEYS.RSA}"\nweb3\n`),
    )
    deepEqual(
      [...all].flatMap(({ name, error }) => (error ? [] : [name])),
      ['web1', 'web2', 'web3'],
    )
  })

  it('is not shown for the file or variable of a secret', async () => {
    const file = put('vault.yaml', '$ANSIBLE_VAULT;1.1;AES256\n00\n')
    for (const key of Object.values(KEYS))
      for (const vaultPassword of [
        secret.env(key),
        ...[key, Buffer.from(key), [key]].map((each) => secret.file(each as string)),
      ]) {
        const error = await listMessages(Inventory.read(file, { vaultPassword }))
        assertHidden(key, error)
        match(String(error), /not the key's content|looks like a private key/)
      }
  })

  it('is not shown in a URL', () => {
    for (const key of Object.values(KEYS))
      for (const start of ['ssh://ada@web1?identity=', 'web1:22?identity=', 'ssh://web1/linux?identity='])
        throws(
          () => device(start + key),
          (error) => {
            assertHidden(key, error)
            return true
          },
        )
  })

  for (const line of [
    'run true -H local:// --vault-password-file KEY',
    'run true -H local:// --password-env=KEY',
    'run echo KEY a --identity',
    'run true -i KEY',
    'run true -H local:// --driver-file KEY',
    'check KEY',
  ])
    it(`is not shown by czmq-device ${line}`, async () => {
      for (const key of [`${KEYS.OPENSSH}`, `${KEYS['PUTTY in base64']}`]) {
        const result = await czmqDevice(line.split(' ').map((word) => word.replace('KEY', key)))
        notEqual(result.code, 0)
        assertHidden(key, result)
      }
    })
})

describe('a password in the place of its path', () => {
  const folder = freshFolder()
  const putVault = () => {
    writeFileSync(`${folder()}/vault.yaml`, '$ANSIBLE_VAULT;1.1;AES256\n00\n')
    return `${folder()}/vault.yaml`
  }
  const readVault = (vaultPassword: Secret) =>
    Inventory.read(putVault(), { vaultPassword }).then(String, inspect)

  it('is not shown for --vault-password-file', async () => {
    const { err } = await czmqDevice([
      'run',
      'true',
      '-H',
      'local://',
      '--vault-password-file',
      "open'sesame",
    ])
    match(err, /argument '…' is invalid\. There is no such file/)
  })

  for (const option of ['--password-env', '--enable-env'])
    it(`is not shown for ${option}`, async () => {
      const { err } = await czmqDevice(['run', 'true', '-H', 'local://', option, "open'sesame"])
      match(err, /argument '…' is invalid\. This environment variable is not set/)
    })

  for (const text of ["open'\nsesame", '/tmp/sesame', 'sesame!'.repeat(50)])
    it(`is not shown for ANSIBLE_VAULT_PASSWORD_FILE: ${JSON.stringify(text.slice(0, 12))}`, async () => {
      const { out, err } = await czmqDevice(['check', putVault()], {
        env: { ANSIBLE_VAULT_PASSWORD_FILE: text },
      })
      match(out + err, /ANSIBLE_VAULT_PASSWORD_FILE could not be read: (ENOENT|ENAMETOOLONG)/)
      doesNotMatch(out + err, /sesame/)
    })

  it('is not assumed for a mistyped path or variable of a secret', async () => {
    match(await readVault(secret.file('secrets/missing')), /ENOENT.*'secrets\/missing'/)
    match(await readVault(secret.env('vault_pass')), /variable vault_pass is not set/)
  })
})
