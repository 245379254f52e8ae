import assert from 'node:assert/strict'
import { chooseEnding, type EndingFacts, LINGER_MODES } from '../../../src/raw/closing/ending.ts'
import * as zmq from '../../../src/raw/generated/constants.ts'

type Row = [change: Partial<EndingFacts>, expected: [number, keyof typeof LINGER_MODES] | null]

const USUAL: EndingFacts = {
  type: zmq.PUSH,
  level: 'namespace',
  chosenLinger: null,
  contextLinger: null,
  endpoints: 'network',
  isUnsafeServer: false,
  isExitProlonged: false,
  isPatched: true,
}

const TABLE: Row[] = [
  [{ level: 'class' }, null],
  [{ level: 'class', type: zmq.REQ, endpoints: 'no network' }, null],
  [{ level: 'class', chosenLinger: -1 }, [-1, 'unlimited']],
  [{ level: 'class', chosenLinger: 200, contextLinger: 0 }, [0, 'chosen']],
  [{ level: 'class', isExitProlonged: true }, [5000, 'waitsForAnyPeer']],
  [{ level: 'class', isExitProlonged: true, chosenLinger: -1 }, [-1, 'unlimited']],
  [{ level: 'class', isExitProlonged: true, contextLinger: 300 }, [300, 'waitsForAnyPeer']],

  ...[zmq.PUSH, zmq.SCATTER, zmq.PAIR].map((type): Row => [{ type }, [5000, 'waitsForNewPeer']]),
  ...[zmq.DEALER, zmq.ROUTER, zmq.PUB].map((type): Row => [{ type }, [5000, 'leavesAbsentPeer']]),
  ...[zmq.REQ, zmq.SUB, zmq.XSUB, zmq.PULL, zmq.DISH].map((type): Row => [{ type }, [0, 'chosen']]),
  [{ endpoints: 'own peers' }, [5000, 'leavesAbsentPeer']],
  [{ endpoints: 'no network' }, [0, 'chosen']],
  [{ isExitProlonged: true }, [5000, 'waitsForNewPeer']],
  [{ chosenLinger: 0 }, [0, 'chosen']],
  [{ chosenLinger: -1, type: zmq.REQ, endpoints: 'no network' }, [-1, 'chosen']],
  [{ chosenLinger: 200, contextLinger: -1 }, [-1, 'unlimited']],

  [{ isPatched: false }, [5000, 'waitsForNewPeer']],
  [{ isPatched: false, type: zmq.DEALER }, [500, 'leavesAbsentPeer']],
  [{ isPatched: false, isUnsafeServer: true }, [0, 'chosen']],
  [{ isPatched: false, isUnsafeServer: true, chosenLinger: 200 }, [200, 'chosen']],
]

describe('chooseEnding', () => {
  for (const [change, expected] of TABLE)
    it(`chooses ${expected ?? 'nothing'} for ${JSON.stringify(change)}`, () => {
      const ending = expected && { milliseconds: expected[0], mode: LINGER_MODES[expected[1]] }
      assert.deepEqual(chooseEnding({ ...USUAL, ...change }), ending)
    })
})
