import { deepEqual, equal, ok } from 'node:assert/strict'
import { LineSplitter } from '../../src/host/output.ts'

function linesOf(...pieces: string[]): string[] {
  const found: string[] = []
  const lines = new LineSplitter((text, isProgress) => found.push(isProgress ? `${text}…` : text))
  for (const piece of pieces) lines.add(piece)
  lines.end()
  return found
}

describe('the lines of an engine', () => {
  it('end with LF or CRLF, wherever the pieces end', () => {
    deepEqual(linesOf('a\r\n\nb', 'c\n', 'd\r', '\n', 'e'), ['a', '', 'bc', 'd…', 'e'])
  })

  it('are each state of a line that is redrawn', () => {
    deepEqual(linesOf('\r1%', '\r2%', '\r3%\n', '4%\r', '5%\r'), ['1%…', '2%…', '3%', '4%…', '5%…'])
  })

  it('include the latest state before the next one arrives', async () => {
    const keepAlive = setInterval(() => {}, 1000)
    equal(await new Promise((resolve) => new LineSplitter(resolve).add('\r50%')), '50%')
    clearInterval(keepAlive)
  })

  it('take linear time without a line end', () => {
    const before = process.cpuUsage()
    for (const piece of ['\r12345 rows', '.']) {
      const lines = new LineSplitter(() => {})
      for (let count = 0; count < 50_000; count++) lines.add(piece)
      lines.end()
    }
    ok(process.cpuUsage(before).user < 2_000_000)
  })
})
