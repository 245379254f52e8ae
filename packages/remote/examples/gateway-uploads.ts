import { Context, Daemon, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'

const address = 'tcp://127.0.0.1:*'
await using names = await Nameserver.start({ address })
await using daemon = await Daemon.start({ address, nameserver: names.address })
daemon.provide('com.foo.files', {
  store: (name: string, data: Buffer) => `${name} has ${data.length} bytes`,
  purge: (force = false) => (force ? 'purged all files' : 'purged old files'),
})
await daemon.registered

await using context = new Context({ nameserver: names.address })
await using gateway = await HttpGateway.start({ context })

async function post(path: string, body: File | FormData): Promise<void> {
  const response = await fetch(`${gateway.url}call/com.foo.files/${path}`, { method: 'POST', body })
  const result = await response.json()
  console.log(response.status, response.ok ? result : (result as { error: string }).error)
}

const file = new File(['a,b\n1,2\n'], 'report.csv', { type: 'text/csv' })
const form = new FormData()
form.append('name', 'report.csv')
form.append('data', file)

await post('store', form)
await post('store?name=report.csv', file)
await post('purge', file)
