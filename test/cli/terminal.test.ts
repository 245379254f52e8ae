import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Pull, Push } from '../../src/index.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { freshFolder } from '../helpers/folder.ts'
import { binFolder } from './command.ts'

const hasTmux = spawnSync('tmux', ['-V']).status === 0

/** A private terminal into which a test can type. */
class Terminal {
  readonly #socket: string

  constructor(folder: string) {
    this.#socket = join(folder, 'tmux')
    const env = {
      ...process.env,
      PATH: `${binFolder()}:${process.env.PATH}`,
      PS1: '$ ',
      TERM: 'xterm',
      TMUX: '',
    }
    const shell = ['bash', '--noprofile', '--norc']
    execFileSync(
      'tmux',
      ['-S', this.#socket, '-f', '/dev/null', 'new-session', '-d', '-x', '120', '-y', '40', ...shell],
      {
        env,
      },
    )
  }

  #tmux(...args: string[]): string {
    return execFileSync('tmux', ['-S', this.#socket, ...args], { encoding: 'utf8' })
  }

  type(text: string): void {
    this.#tmux('send-keys', '-l', text)
    this.#tmux('send-keys', 'Enter')
  }

  press(key: string): void {
    this.#tmux('send-keys', key)
  }

  screen(): string {
    return this.#tmux('capture-pane', '-p').trimEnd()
  }

  /** Polls until the screen matches the pattern, because there is no event for changes. */
  async shows(pattern: RegExp): Promise<string> {
    const end = Date.now() + 60_000
    for (;;) {
      const screen = this.screen()
      const match = pattern.exec(screen)
      if (match) return match[1] ?? match[0]
      if (Date.now() > end) throw new Error(`${pattern} is not to be seen:\n${screen}`)
      await sleep(50)
    }
  }

  end(): void {
    this.#tmux('kill-server')
  }
}

describeWith('tmux', hasTmux, 'the command in a terminal', () => {
  let terminal: Terminal
  // Must run before the folder is removed
  afterEach(() => terminal?.end())
  const folder = freshFolder()

  beforeEach(() => {
    terminal = new Terminal(folder())
  })

  it('sends typed lines, and exits on Ctrl-D', async () => {
    using socket = new Pull()
    const connected = new Promise((resolve) => socket.events.once('handshake', resolve))
    terminal.type(`czmq push ${await socket.bind('tcp://127.0.0.1:*')}; echo "ended $?"`)
    // While the shell still reads the terminal, Enter is not turned into a newline
    await connected
    terminal.type('first line')
    assert.deepEqual(await socket.receive(), [Buffer.from('first line')])
    terminal.type('second line')
    assert.deepEqual(await socket.receive(), [Buffer.from('second line')])
    terminal.press('C-d')
    await terminal.shows(/^ended 0$/m)
  })

  it('shows and then clears progress if stdout is a file, and exits with 130 on Ctrl-C', async () => {
    terminal.type(`czmq pull @tcp://127.0.0.1:* --json > ${folder()}/out`)
    using socket = new Push()
    socket.connect(await terminal.shows(/bound to (\S+)/))
    await socket.send('a message')
    await terminal.shows(/^1 messages, 0\.0 MB, \d+ messages\/s$/m)
    terminal.press('C-c')
    // Typing before the prompt would move the cursor off the line that has to be cleared
    await terminal.shows(/\$$/)
    terminal.type('echo "ended $?"')
    await terminal.shows(/^ended 130$/m)
    assert.doesNotMatch(terminal.screen(), /messages\/s/)
  })

  it('shows no progress if it prints messages to the terminal or runs in the background', async () => {
    terminal.type(`czmq pull @tcp://127.0.0.1:* > ${folder()}/out &`)
    await terminal.shows(/bound to/)
    terminal.type('czmq pull @tcp://127.0.0.1:* --count 2; echo "ended $?"')
    using socket = new Push()
    socket.connect(await terminal.shows(/bound to [\s\S]*bound to (\S+)/))
    await socket.send('one')
    await terminal.shows(/^one$/m)
    // Progress would appear after a second
    await sleep(1200)
    await socket.send('two')
    assert.equal(await terminal.shows(/^(one\ntwo\nended 0)$/m), 'one\ntwo\nended 0')
    terminal.type('kill %1; wait; echo gone')
    await terminal.shows(/^gone$/m)
  })
})
