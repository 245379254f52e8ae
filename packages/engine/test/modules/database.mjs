// Fails to load as many times as the file `outages` in the working directory says.

import { readFileSync, writeFileSync } from 'node:fs'

const outages = Number(readFileSync('outages', 'utf8'))
if (outages > 0) {
  writeFileSync('outages', String(outages - 1))
  throw new Error('The database is down')
}

export const query = () => 'row'
