import { deepEqual, equal } from 'node:assert/strict'
import { NdArray as Installed } from '@czmq/engine'
import { Engines, module, NdArray } from '../../src/index.ts'
import type * as Matrix from '../modules/matrix.ts'

describe('NdArray', () => {
  const data = new Float64Array([1, 2, 3, 4, 5, 6])

  it('instanceof matches arrays from another copy of the package, and nothing else', () => {
    equal(new Installed(data, [2, 3]) instanceof NdArray, true)
    for (const other of [null, 'text', data, { data, shape: [2, 3] }]) equal(other instanceof NdArray, false)
  })

  it('instanceof with a subclass matches only instances of that subclass', () => {
    class Image extends NdArray {}
    equal(new Image(data, [2, 3]) instanceof Image, true)
    equal(new Image(data, [2, 3]) instanceof NdArray, true)
    equal(new NdArray(data, [2, 3]) instanceof Image, false)
  })

  it('round-trips through a module() function that imports NdArray from the package', async () => {
    await using engines = await Engines.start({ count: 1 })
    const { transposed } = module<typeof Matrix>(new URL('../modules/matrix.ts', import.meta.url))
    const { data: values, shape } = await engines.run(transposed, new NdArray(data, [2, 3]))
    deepEqual(
      [[...values], shape],
      [
        [1, 4, 2, 5, 3, 6],
        [3, 2],
      ],
    )
  })
})
