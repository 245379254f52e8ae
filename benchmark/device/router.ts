// A simulated Telnet router for any number of sessions. It prints its port, and exits when stdin closes.

import { createServer, type Socket } from 'node:net'

const WELCOME = '\r\nUser Access Verification\r\n\r\n'
const VERSION = Array.from({ length: 40 }, (_, line) => `Line ${line} of what a router says about itself\r\n`)
const MEGABYTE = `${'interface GigabitEthernet0/1 is up, line protocol is up'.padEnd(62)}\r\n`.repeat(16_384)

const INTERFACES = Array.from(
  { length: 200 },
  (_, port) =>
    `interface GigabitEthernet1/0/${port}\r\n description desk ${port}\r\n switchport mode access\r\n switchport access vlan 10\r\n!\r\n`,
).join('')

/** Returns about 1,000 lines, one of which changes on each call. */
function configuration(): string {
  const head = `Current configuration : ${INTERFACES.length} bytes\r\n!\r\n! Last configuration change at ${new Date().toISOString()}`
  return `Building configuration...\r\n\r\n${head}\r\n!\r\nhostname sw1\r\n!\r\n${INTERFACES}end\r\n\r\n`
}

class Session {
  readonly #socket: Socket
  #line = ''
  #prompt = 'sw1>'
  /** The login prompt that is waiting for input, if any. */
  #awaitedInput: 'user' | 'password' | 'enable' | null = 'user'

  constructor(socket: Socket) {
    this.#socket = socket.setNoDelay(true).on('error', () => {})
    socket.write(`${WELCOME}Username: `)
    socket.on('data', (bytes) => this.#read(String(bytes)))
  }

  #read(text: string): void {
    for (const key of text.replaceAll('\0', '').replaceAll('\r\n', '\r')) {
      if (key === '\r' || key === '\n') this.#enter()
      else this.#type(key)
    }
  }

  #type(key: string): void {
    this.#line += key
    if (this.#awaitedInput === null || this.#awaitedInput === 'user') this.#socket.write(key)
  }

  #enter(): void {
    const [line, awaitedInput] = [this.#line, this.#awaitedInput]
    this.#line = ''
    this.#socket.write('\r\n')
    this.#awaitedInput = null
    if (awaitedInput === 'enable') this.#prompt = 'sw1#'
    if (awaitedInput === null) this.#run(line)
    else if (awaitedInput === 'user') this.#ask('password')
    else this.#socket.write(this.#prompt)
  }

  #ask(awaitedInput: 'password' | 'enable'): void {
    this.#awaitedInput = awaitedInput
    this.#socket.write('Password: ')
  }

  #run(line: string): void {
    const [command, number] = line.split(' ')
    if (line === 'show version') this.#socket.write(VERSION.join(''))
    if (line === 'show running-config') this.#socket.write(configuration())
    if (command === 'megabytes')
      for (let each = 0; each < Number(number); each++) this.#socket.write(MEGABYTE)
    if (line === 'configure terminal') this.#prompt = 'sw1(config)#'
    if (command === 'interface') this.#prompt = 'sw1(config-if)#'
    if (line === 'end') this.#prompt = 'sw1#'
    if (command === 'exit') this.#socket.end()
    else if (command === 'enable' && this.#prompt.endsWith('>')) this.#ask('enable')
    else this.#socket.write(this.#prompt)
  }
}

const server = createServer((socket) => new Session(socket)).listen(
  { port: 0, host: '127.0.0.1', backlog: 511 },
  () => {
    const address = server.address()
    console.log(typeof address === 'object' ? address?.port : address)
  },
)
process.stdin.on('end', () => process.exit()).resume()
