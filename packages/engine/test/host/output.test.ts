import { deepEqual, equal, ok } from 'node:assert/strict'
import { LineSplitter } from '../../src/host/output.ts'

function splitLines(...pieces: string[]): string[] {
  const found: string[] = []
  const lines = new LineSplitter((text, isProgress) => found.push(isProgress ? `${text}…` : text))
  for (const piece of pieces) lines.add(piece)
  lines.end()
  return found
}

describe('LineSplitter', () => {
  it('splits at LF and CRLF, regardless of chunk boundaries', () => {
    deepEqual(splitLines('a\r\n\nb', 'c\n', 'd\r', '\n', 'e'), ['a', '', 'bc', 'd…', 'e'])
  })

  it('emits each state of a redrawn line', () => {
    deepEqual(splitLines('\r1%', '\r2%', '\r3%\n', '4%\r', '5%\r'), ['1%…', '2%…', '3%', '4%…', '5%…'])
  })

  it('emits an unterminated progress line after a delay', async () => {
    const keepAlive = setInterval(() => {}, 1000)
    equal(await new Promise((resolve) => new LineSplitter(resolve).add('\r50%')), '50%')
    clearInterval(keepAlive)
  })

  it('takes linear time on input without line feeds', () => {
    const before = process.cpuUsage()
    for (const piece of ['\r12345 rows', '.']) {
      const lines = new LineSplitter(() => {})
      for (let count = 0; count < 50_000; count++) lines.add(piece)
      lines.end()
    }
    ok(process.cpuUsage(before).user < 2_000_000)
  })
})
