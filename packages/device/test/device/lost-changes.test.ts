import { deepEqual, equal, rejects } from 'node:assert/strict'
import type { Device } from '../../src/index.ts'
import { BlockRouter, IOS, IOS_XR, JUNOS, type Platform } from '../bed/block-router.ts'
import { itConcurrently } from '../bed/scripted.ts'

interface Case {
  readonly platform: Platform
  readonly lines: readonly string[]
  /** The line at which the session ends. */
  readonly at: string
  readonly running: readonly string[]
}

const BLOCKS = ['block a', 'add 1', 'exit', 'block b', 'add 2']

async function cut({ platform, at, running }: Case, work: (host: Device) => Promise<unknown>) {
  const router = new BlockRouter(platform)
  router.endsAt = (line) => line === at
  await router.use('telnet', work)
  deepEqual(router.running, running)
  return router.lines
}

describe('configure() fails with ConnectionLost, and sends nothing more, if the session ends', () =>
  itConcurrently<Case>(
    {
      'at the exit of a block in a candidate': { platform: IOS_XR, lines: BLOCKS, at: 'exit', running: [] },
      'at the exit of a block with an unknown prompt': {
        platform: IOS_XR,
        lines: ['block unknown', 'add 1', 'exit', 'add 2'],
        at: 'exit',
        running: [],
      },
      'at the exit of a block that applies at once': {
        platform: IOS,
        lines: BLOCKS,
        at: 'exit',
        running: ['block a: add 1'],
      },
      'at an exit that is the last line': {
        platform: IOS,
        lines: BLOCKS.slice(0, 3),
        at: 'exit',
        running: ['block a: add 1'],
      },
      'after the commit': {
        platform: JUNOS,
        lines: ['add 1'],
        at: 'exit configuration-mode',
        running: ['add 1'],
      },
    },
    async (each) => {
      const lines = await cut(each, (host) =>
        rejects(host.configure(each.lines), { name: 'ConnectionLost', delivered: 'unknown' }),
      )
      equal(lines.at(-1), each.at)
    },
  ))

describe('configure() without a candidate may log out', () =>
  itConcurrently<Case>(
    {
      'with quit as the last line': {
        platform: IOS,
        lines: ['add 1', 'quit'],
        at: 'quit',
        running: ['add 1'],
      },
      'with logout as the last line': {
        platform: IOS,
        lines: ['add 1', 'logout'],
        at: 'logout',
        running: ['add 1'],
      },
    },
    async (each) => {
      const lines = await cut(each, (host) => host.configure(each.lines, { save: true }))
      equal(lines.includes('write memory'), true)
    },
  ))
