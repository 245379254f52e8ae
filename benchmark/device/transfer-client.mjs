// Copies one file and prints the peak memory in MiB:
// `transfer-client.mjs TRANSPORT upload|download SSH_CONFIG FROM TO`.

import { device } from '@czmq/device'

const [transport, direction, sshConfig = '', from = '', to = ''] = process.argv.slice(2)
const host = device({ url: '127.0.0.1', sshConfig, transport: transport === 'ssh2' ? 'ssh2' : 'openssh' })
await (direction === 'upload' ? host.upload(from, to) : host.download(from, to))
console.log(Math.round(process.resourceUsage().maxRSS / 1024))
