// The program that bundlers make one file of.

import { overTcp, withCurve } from './messages'

async function main(): Promise<void> {
  console.log(await overTcp('hello over TCP'))
  console.log(await withCurve('hello with CURVE'))
}

void main()
