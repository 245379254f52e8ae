import assert from 'node:assert/strict'
import { type Zarmour, zarmour, zchunk } from '../../src/index.ts'

const OPERATIONS: Record<string, (armour: Zarmour) => unknown> = {
  decode: (armour) => zchunk.destroy(zarmour.decode(armour, 'Zm9v')),
  encode: (armour) => zarmour.encode(armour, 'foo'),
  lineBreaks: zarmour.lineBreaks,
  lineLength: zarmour.lineLength,
  mode: zarmour.mode,
  modeStr: zarmour.modeStr,
  pad: zarmour.pad,
  padChar: zarmour.padChar,
  print: zarmour.print,
  setLineBreaks: (armour) => zarmour.setLineBreaks(armour, true),
  setLineLength: (armour) => zarmour.setLineLength(armour, 5),
  setMode: (armour) => zarmour.setMode(armour, 1),
  setPad: (armour) => zarmour.setPad(armour, true),
  setPadChar: (armour) => zarmour.setPadChar(armour, '='),
}

describe('zarmour lifecycle:', () => {
  for (const [name, operation] of Object.entries(OPERATIONS)) {
    it(`${name} works until the object is destroyed, and then throws`, () => {
      const armour = zarmour.new()
      operation(armour)
      zarmour.destroy(armour)
      assert.throws(() => operation(armour), { code: 'ERR_CZMQ_DESTROYED' })
      zarmour.destroy(armour)
      const disposed = zarmour.new()
      disposed[Symbol.dispose]()
      assert.throws(() => operation(disposed), { code: 'ERR_CZMQ_DESTROYED' })
    })
  }
})
