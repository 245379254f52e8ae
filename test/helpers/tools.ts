// Detects the tools that setup installs if it is permitted to. Tests that need a missing tool are skipped.

import { spawnSync } from 'node:child_process'
import { library } from '../../src/index.ts'
import { describeWith } from './describe-with.ts'
import { itIf, type TestBody } from './skip.ts'

const results = new Map<string, boolean>()

function canInclude(header: string): boolean {
  const input = `#include <${header}>\n`
  const result = results.get(header) ?? spawnSync('cc', ['-M', '-xc', '-'], { input }).status === 0
  results.set(header, result)
  return result
}

/** Returns whether C programs can be compiled. */
export function hasCompiler(): boolean {
  return canInclude('stdio.h')
}

/** Returns whether C programs that use CZMQ can be compiled. */
export function hasCzmqHeaders(): boolean {
  return canInclude('czmq.h')
}

export const hasAddon: boolean = library.addon !== null

/** The values of CZMQ_EVENT_LOOP that work here. */
export const EVENT_LOOPS: readonly ('addon' | 'poll')[] = hasAddon ? ['addon', 'poll'] : ['poll']

const HEADERS = "a C compiler and CZMQ's headers"

/** `it` for a test that compiles a program with CZMQ. */
export function itWithC(title: string, body: TestBody): Mocha.Test {
  return itIf(HEADERS, hasCzmqHeaders())(title, body)
}

/** `describe` for tests that compile a program with CZMQ, or read its headers. */
export function describeWithC(title: string, body: (this: Mocha.Suite) => void): void {
  describeWith(HEADERS, hasCzmqHeaders(), title, body)
}
