/** The part of the matrix that `npm test` runs, by way. The long suite runs the rest. */
const QUICK: Readonly<Record<string, readonly string[]>> = {
  'without encryption': [
    'the caller aborts',
    'the caller leaves the loop',
    'the caller repeats the call after Busy',
    'the file is missing',
  ],
  'with tracing': ['the method returns'],
  'through the Pyro gateway': ['the caller leaves the loop'],
}

export function isQuick(way: string, ending: string): boolean {
  return QUICK[way]?.includes(ending) === true
}
