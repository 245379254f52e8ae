// Passes SFTP requests from stdin to stdout, and spoils each read beyond the first 64 KiB of a file. The server then
// reports the end of the file, or a failure.
//
//   node sftp-reads.mjs end|fail

const READ = 5
let rest = Buffer.alloc(0)

for await (const chunk of process.stdin) {
  rest = Buffer.concat([rest, chunk])
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
    const packet = rest.subarray(0, 4 + rest.readUInt32BE())
    const offsetAt = packet.length - 12
    if (packet[4] === READ && packet.readBigUInt64BE(offsetAt) >= 65_536n)
      packet.writeBigInt64BE(process.argv[2] === 'end' ? 1n << 30n : -2n, offsetAt)
    process.stdout.write(packet)
    rest = rest.subarray(packet.length)
  }
}
