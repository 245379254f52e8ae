// Passes SFTP requests from stdin to stdout, and turns each readlink into realpath. The server then answers readlink
// for every path, as some servers do.

const [READLINK, REALPATH] = [19, 16]
let rest = Buffer.alloc(0)

for await (const chunk of process.stdin) {
  rest = Buffer.concat([rest, chunk])
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
    const packet = rest.subarray(0, 4 + rest.readUInt32BE())
    if (packet[4] === READLINK) packet[4] = REALPATH
    process.stdout.write(packet)
    rest = rest.subarray(packet.length)
  }
}
