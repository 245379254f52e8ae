import { device } from '@czmq/device'

const host = device('ssh://ada:lovelace@host.example.org')
const { stdout } = await host.exec('ls "$NAME"', { cwd: '/etc', env: { NAME: 'passwd' } })
console.log(stdout)
const { ok, status } = await host.exec('grep -q ada', { stdin: 'grace\n', onError: 'continue' })
console.log(ok, status) // false 1
