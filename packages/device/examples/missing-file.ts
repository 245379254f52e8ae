import { device, TransferFailed } from '@czmq/device'

const host = device('ssh://ada@files.example.org/linux')
try {
  await host.download('missing.log', 'copy.log')
} catch (error) {
  if (!(error instanceof TransferFailed)) throw error
  console.log(error.message)
}
