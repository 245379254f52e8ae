import { expect, test } from 'vitest'
import { overTcp, withCurve } from '../messages'

test('hello over TCP', async () => {
  expect(await overTcp('hello')).toBe('hello')
})

test('hello with CURVE', async () => {
  expect(await withCurve('hello')).toBe('hello')
})
