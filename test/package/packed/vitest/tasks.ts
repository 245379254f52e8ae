// Functions that vitest rewrites, to redirect their imports and to measure their coverage.

import { Table, task } from '@czmq/engine'

export const sign = (value: number): string => (value > 0 ? 'plus' : 'minus')
export const nameOf = async (path: string): Promise<string> => (await import('node:path')).basename(path)
export const state = (): Table => Table.from([{ aborted: task().signal.aborted }])
export const ofPackage = async (): Promise<string> => typeof (await import('@czmq/engine')).NdArray
