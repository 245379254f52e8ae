import type { Behaviour } from '../session/behaviour.ts'
import { observed } from '../session/observed.ts'
import type { Observer } from '../session/observer.ts'
import { Session } from '../session/session.ts'
import { transcoded } from '../session/transcoded.ts'
import { encodingOf } from '../target/encoding.ts'
import type { Route } from '../target/place.ts'
import { Replay } from '../transport/replay.ts'
import { type Guard, guarded } from './guard.ts'
import { type TransportContext, transportOf } from './transport-of.ts'

/** Matches the local:// programs that are shells. An empty name means the user's shell. */
const SHELL = /^(\S*\/)?(ba|da|a|k|z|fi|t?c)?sh( |$)|^$/

export interface SessionParts {
  behaviour: Behaviour
  observer: Observer
  guard: Guard
}

/** Creates an unopened session. `replay` is its transport if it replays a transcript, and null otherwise. */
export function sessionOf(
  route: Route,
  context: TransportContext,
  { behaviour, observer, guard }: SessionParts,
): { session: Session; replay: Replay | null } {
  const transport = transportOf(route, context)
  const replay = transport instanceof Replay ? transport : null
  const { address, encoding } = route.target
  const notes = address.protocol === 'telnet' ? ['telnet, not encrypted'] : []
  // A replay needs no transcoding, because a transcript holds text instead of the device's bytes
  const seen = observed(replay ?? transcoded(transport, encodingOf(encoding)), observer, notes)
  const isLocalShell = address.protocol === 'local' && SHELL.test(address.host)
  const session: Session = new Session({
    ...context,
    transport: guarded(seen, guard),
    behaviour,
    isReplay: replay !== null,
    // After the login, a command may have started any program
    isShell: () => replay?.isShell ?? (isLocalShell && session.mode === null),
    onState: (state) => observer.state(state),
  })
  return { session, replay }
}
