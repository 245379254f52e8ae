// Benchmarks czmq: `npm run benchmark`.

import { findPyzmq } from './contestants.ts'
import { measureFeatures } from './features/index.ts'
import { measureFlood, measureRoundTripsBesideFlood } from './flood.ts'
import { measureFrames } from './frames.ts'
import { measureImportParts, measureImportTime } from './import-time.ts'
import { withBusyLoops } from './method/busy-loops.ts'
import { runCommand } from './method/command.ts'
import { describePackage } from './method/programs.ts'
import { measureNamespaces } from './namespaces/index.ts'
import { measureOrdinaryUse } from './ordinary/index.ts'
import { requests } from './ordinary/programs.ts'
import { ROUND_TRIPS } from './ordinary/round-trips.ts'
import { ROWS, VARIANTS } from './ordinary/rows.ts'
import { SIZES } from './ordinary/sizes.ts'
import { measurePackageStart } from './package-start.ts'
import { ROOT } from './pages/results.ts'
import { measureManySockets, measureRoundTripCosts, measureRoundTrips } from './requests.ts'
import { measureScheduling } from './scheduling.ts'
import { measureHandshakes } from './security.ts'
import {
  measureBothEnds,
  measureFanOut,
  measureLargeMessages,
  measureMessageCosts,
  measureOneEnd,
  measureStrings,
  measureV5,
} from './throughput.ts'

await runCommand({
  page: 'benchmark/README.md',
  benchmarks: {
    'both-ends': measureBothEnds,
    scheduling: measureScheduling,
    ordinary: () => measureOrdinaryUse(ROWS),
    variants: () => measureOrdinaryUse(VARIANTS),
    sizes: () => measureOrdinaryUse(SIZES),
    large: measureLargeMessages,
    receiving: () => measureOneEnd('receives'),
    sending: () => measureOneEnd('sends'),
    v5: measureV5,
    'fan-out': measureFanOut,
    'round-trip': measureRoundTrips,
    'round-trip-awake': () => withBusyLoops('idle', measureRoundTrips),
    'round-trip-programs': () => measureOrdinaryUse(ROUND_TRIPS),
    'round-trip-busy': () => withBusyLoops('other', () => measureOrdinaryUse({ 'REQ/REP': requests() })),
    'many-sockets': measureManySockets,
    flood: measureFlood,
    'beside-flood': measureRoundTripsBesideFlood,
    handshakes: measureHandshakes,
    strings: measureStrings,
    frames: measureFrames,
    namespaces: measureNamespaces,
    import: measureImportTime,
    'import-parts': measureImportParts,
    packages: measurePackageStart,
    features: measureFeatures,
    costs: measureMessageCosts,
    'round-trip-costs': measureRoundTripCosts,
  },
  withSystemLibrary: ['frames'],
  describePeers() {
    const pyzmq = findPyzmq()
    return [describePackage(ROOT, 'zeromq'), ...(pyzmq ? [`pyzmq ${pyzmq.version}`] : [])]
  },
})
