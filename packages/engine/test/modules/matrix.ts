import { NdArray } from '@czmq/engine'

/** Transposes a matrix. */
export function transposed(matrix: NdArray<Float64Array>): NdArray<Float64Array> {
  if (!(matrix instanceof NdArray)) throw new TypeError('not a matrix')
  const [rows = 0, columns = 0] = matrix.shape
  const data = matrix.data.map(
    (_, index) => matrix.data[(index % rows) * columns + Math.floor(index / rows)] ?? 0,
  )
  return new NdArray(data, [columns, rows])
}
