import { observeTransport, type Supervision } from '../session/observed.ts'
import { Session, type SessionOptions } from '../session/session.ts'
import { transcodeTransport } from '../session/transcoded.ts'
import { encodingOf } from '../target/encoding.ts'
import type { Route } from '../target/place.ts'
import { Replay } from '../transport/replay.ts'
import { createTransport, type TransportContext } from './transport-of.ts'

/** Matches the local:// programs that are shells. An empty name means the user's shell. */
const SHELL_COMMAND = /^(\S*\/)?(ba|da|a|k|z|fi|t?c)?sh( |$)|^$/

/** Creates an unopened session. */
export function createSession(
  route: Route,
  context: TransportContext,
  parts: Supervision & Pick<SessionOptions, 'behaviour' | 'deviceRules'>,
): Session {
  const transport = createTransport(route, context)
  const replay = transport instanceof Replay ? transport : null
  const { address, encoding } = route.target
  const notes = address.protocol === 'telnet' ? ['telnet, not encrypted'] : []
  // A replay needs no transcoding, because a transcript holds text instead of the device's bytes
  const transcoded = replay ?? transcodeTransport(transport, encodingOf(encoding))
  const isLocalShell = address.protocol === 'local' && SHELL_COMMAND.test(address.host)
  const session: Session = new Session({
    transport: observeTransport(transcoded, parts, notes),
    ...parts,
    recording: replay,
    isUtf8: encodingOf(encoding).name === 'utf-8',
    isLoggedIn: address.protocol === 'ssh' || isLocalShell,
    // A local shell is known to be a shell only during the login. Later, a command may have started another
    // program in it
    isShell: () => (replay === null ? isLocalShell && session.mode === null : replay.nextSetup !== null),
    onState: (state) => parts.observer.state(state),
    ...context,
  })
  return session
}
