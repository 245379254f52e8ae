// The program that each bundler turns into one file.

import { overTcp, withCurve } from './messages'

async function main(): Promise<void> {
  console.log(await overTcp('hello over TCP'))
  console.log(await withCurve('hello with CURVE'))
}

void main()
