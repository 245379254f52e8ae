import { testRandomCuts } from './random-cuts.ts'

describe('a daemon with a short linger, whose clients lose connections and welcomes', () =>
  testRandomCuts(25))
