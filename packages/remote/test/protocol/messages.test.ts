import assert from 'node:assert/strict'
import { BadRequest } from '../../src/common/errors.ts'
import { COMMANDS, parseCommand, quoteName, unpack } from '../../src/protocol/messages.ts'
import { toAddressKey } from '../../src/server/client-sessions.ts'

describe('message framing', () => {
  it('parseCommand() accepts only an exact command name', () => {
    for (const each of COMMANDS) assert.equal(parseCommand(Buffer.from(each)), each)
    for (const each of ['', 'call', 'CAL', 'CALLS', '\0CALL', 'CALL\0', '\0\0OK', 'CANCELL', 'ÿÿÿÿ'])
      assert.equal(parseCommand(Buffer.from(each, 'latin1')), undefined, JSON.stringify(each))
    assert.throws(() => unpack([Buffer.from('\0CALL'), Buffer.from('{}')]), BadRequest)
  })

  it('unpack() refuses a header that is not a JSON object in UTF-8', () => {
    for (const each of ['', '{', '{"id":01}', '{"id":1,}', '{"a":"\xff"}', '[]', 'null'])
      assert.throws(() => unpack([Buffer.from('CALL'), Buffer.from(each, 'latin1')]), BadRequest, each)
  })

  it('quoteName() matches JSON.stringify(), even after thousands of different names', () => {
    const names = [
      'add',
      'say "hi"',
      'a\\b',
      'ü\n',
      '',
      ...Array.from({ length: 2000 }, (_, each) => `m${each}`),
    ]
    for (const each of [...names, ...names]) assert.equal(quoteName(each), JSON.stringify(each))
  })

  it('toAddressKey() gives distinct keys to distinct routing envelopes', () => {
    const empty = Buffer.alloc(0)
    const addresses = [
      [Buffer.from([0, 1, 2, 3, 4]), empty],
      [Buffer.from([0, 1, 2, 3, 5]), empty],
      [Buffer.from([1, 1, 2, 3, 4]), empty],
      [Buffer.from([1, 2, 3, 4]), empty],
      [Buffer.from(String(0x01_02_03_04)), empty],
      [Buffer.from([0, 1, 2, 3, 4]), Buffer.from([0, 1, 2, 3, 4]), empty],
      [Buffer.from([0, 1, 2, 3, 4]), Buffer.from([0, 1, 2, 3, 5]), empty],
    ]
    assert.equal(new Set(addresses.map(toAddressKey)).size, addresses.length)
  })
})
