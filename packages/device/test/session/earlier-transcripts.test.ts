import { deepEqual } from 'node:assert/strict'
import { join } from 'node:path'
import { device } from '../../src/index.ts'
import { itConcurrently } from '../bed/scripted.ts'

const REPLIES: readonly (readonly [command: string, text: string, status: number])[] = [
  ['printf abc', 'abc', 0],
  ['false', '', 1],
  ['. ./activate', '', 0],
  // This script runs su
  ['./via', 'via', 0],
  ['cat <<EOF\na\tb\nEOF', 'a\tb', 0],
]
const FILES = ['earlier-bash.txt', 'earlier-zsh.txt']

describe("an earlier release's transcript of a shell replays:", () =>
  itConcurrently(Object.fromEntries(FILES.map((each) => [each, each])), async (file) => {
    const host = device({
      url: `replay://${join(import.meta.dirname, '../transcripts', file)}`,
      driver: 'linux',
    })
    for (const [command, ...expected] of REPLIES) {
      const { text, status } = await host.run(command)
      deepEqual([text, status], expected, command)
    }
    await host.close()
  }))
