/** Draws the results in README.md: `npm run benchmark -- --chart` writes docs/guide/benchmark.svg. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const FIGURES = join(import.meta.dirname, 'README.md')
const PICTURE = join(import.meta.dirname, '../docs/guide/benchmark.svg')

/** Each panel has its own scale, so that the bars of large messages stay visible. */
const PANELS = [
  ['receives 32 B, tcp', 'sends 32 B, tcp'],
  ['receives 1 KiB, tcp', 'sends 1 KiB, tcp'],
]
/** The table's columns, with their labels in the chart. */
const BARS = [
  { column: 'C', name: 'C, libzmq', style: 'c' },
  { column: 'czmq sockets', name: 'czmq', style: 'czmq' },
  { column: 'pyzmq', name: 'pyzmq', style: 'other' },
  { column: 'zeromq.js', name: 'zeromq.js', style: 'other' },
]
const WIDTH = 760
const LEFT = 90
const LONGEST = 560
const BAR = 16
const STEP = 21

const STYLE = `
    text { font: 13px system-ui, sans-serif; fill: #24292f }
    .title { font-weight: 600 }
    .name { text-anchor: end }
    .c { fill: #8c959f }
    .czmq { fill: #0969da }
    .other { fill: #bf8700 }
    @media (prefers-color-scheme: dark) {
      text { fill: #e6edf3 }
      .czmq { fill: #4493f8 }
      .other { fill: #d29922 }
    }`

/** Returns the SVG chart of the current results in README.md. */
export function chart(): string {
  const figures = tableOf(readFileSync(FIGURES, 'utf8'))
  let y = 8
  const groups = PANELS.flatMap((rows) => {
    const longest = Math.max(...rows.flatMap((row) => BARS.map(({ column }) => figure(figures, row, column))))
    return rows.map((row) => {
      const group = bars(figures, row, longest, y)
      y += 30 + BARS.length * STEP
      return group
    })
  })
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y}" width="${WIDTH}" height="${y}" role="img">
  <title>Messages a second over tcp: C, czmq, pyzmq and zeromq.js</title>
  <style>${STYLE}
  </style>
${groups.join('\n')}
</svg>
`
}

export function writeChart(): void {
  writeFileSync(PICTURE, chart())
}

/** Parses the throughput table into a map from row title to column title to cell. */
function tableOf(text: string): Map<string, Map<string, string>> {
  const [, head = '', , rows = ''] = /^(\| \| C \|.*)\n(\|.*)\n((?:\|.*\n)+)/m.exec(text) ?? []
  const columns = cells(head)
  return new Map(
    rows
      .trim()
      .split('\n')
      .map(cells)
      .map((row) => [row[0] ?? '', new Map(columns.map((name, index) => [name, row[index] ?? '']))]),
  )
}

function cells(line: string): string[] {
  return line
    .split('|')
    .slice(1, -1)
    .map((each) => each.trim())
}

function figure(figures: Map<string, Map<string, string>>, row: string, column: string): number {
  const value = Number(figures.get(row)?.get(column)?.replaceAll(',', ''))
  if (!(value > 0)) throw new Error(`README.md has no figure for ${row}, ${column}`)
  return value
}

function bars(figures: Map<string, Map<string, string>>, row: string, longest: number, top: number): string {
  const lines = BARS.map(({ column, name, style }, index) => {
    const value = figure(figures, row, column)
    const y = top + 24 + index * STEP
    const width = Math.round((value / longest) * LONGEST)
    return `    <text class="name" x="${LEFT - 8}" y="${y + 13}">${name}</text>
    <rect class="${style}" x="${LEFT}" y="${y}" width="${width}" height="${BAR}" rx="2"/>
    <text x="${LEFT + width + 8}" y="${y + 13}">${value.toLocaleString('en')}</text>`
  })
  return `  <g>
    <text class="title" x="${LEFT}" y="${top + 14}">${row}: messages a second</text>
${lines.join('\n')}
  </g>`
}
