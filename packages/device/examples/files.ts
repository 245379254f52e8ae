import { device } from '@czmq/device'

const host = device('ssh://ada@files.example.org/linux')
const { checksum } = await host.upload('hosts.csv', 'inventory.csv', {
  progress: ({ bytes, total }) => console.log(`${bytes} of ${total} bytes`),
})
console.log(checksum)
await host.download('inventory.csv', 'copy.csv')
