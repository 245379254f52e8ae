import { device } from '@czmq/device'

const host = device('local:///bin/sh')
const printName = (error: Error) => console.log(error.name)

await host('export TARGET=/tmp/build')
await host('sleep 60', { timeout: 500 }).catch(printName) // The timeout closes the session
await host('echo "$TARGET"').catch(printName) // Not sent, because the variable is lost

await host.open()
await host('export TARGET=/tmp/build')
console.log(await host('echo "$TARGET"'))
