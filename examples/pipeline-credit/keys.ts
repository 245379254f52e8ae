/**
 * Creates certificates for the ventilator, the sink and the workers in a folder. The subfolder `clients`
 * receives the public certificates of the allowed clients.
 *
 *     node examples/pipeline-credit/keys.ts FOLDER WORKER...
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
