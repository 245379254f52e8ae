/**
 * Creates the certificates of the ventilator, the sink and some workers in a folder. Its subfolder `clients` gets the
 * public certificates of all that may connect.
 *
 *     node build/examples/pipeline-credit/keys.js FOLDER WORKER...
 */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Certificate, CertificateStore } from 'czmq'

const [folder = 'job', ...workers] = process.argv.slice(2)
await mkdir(folder, { recursive: true })
const clients = new CertificateStore(join(folder, 'clients'))
for (const name of ['ventilator', 'sink', ...workers]) {
  const certificate = Certificate.generate()
  await certificate.save(join(folder, name), { overwrite: false })
  if (name !== 'ventilator') await clients.add(certificate, { name })
}
