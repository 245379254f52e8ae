// A CommonJS module, except under the "bundler" setting. It uses types from every package, and none of them
// may be `any`.

import * as device from '@czmq/device'
import * as agent from '@czmq/device/agent'
import * as engine from '@czmq/engine'
import * as remote from '@czmq/remote'
import * as http from '@czmq/remote/http'
import * as pyro from '@czmq/remote/pyro'
import * as testing from '@czmq/remote/testing'
import { Pull, Push } from 'czmq'
import * as draft from 'czmq/draft'
import v5 from 'czmq/v5-compat'
import { overTcp, withCurve } from '../messages.js'

export const others = [device, agent, engine, remote, http, pyro, testing, draft, v5.socket]

export async function neverCalled(): Promise<void> {
  const frames: Buffer[] = await new Pull().receive({ timeout: 1 })
  // @ts-expect-error A frame is not a function
  await new Push().send(() => frames)
  // @ts-expect-error There is no such option
  remote.Daemon.start({ adress: 'tcp://127.0.0.1:*' })
}

async function main(): Promise<void> {
  console.log(await overTcp('hello over TCP'))
  console.log(await withCurve('hello with CURVE'))
}

void main()
