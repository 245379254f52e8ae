import * as zframe from '../../src/zframe/index.ts'
import * as zmsg from '../../src/zmsg/index.ts'

/** A message of text frames. */
export function messageOf(...texts: string[]): zmsg.Zmsg {
  const message = zmsg.new()
  for (const each of texts) zmsg.addstr(message, each)
  return message
}

/** Returns the frames of a message as strings, without removing them. */
export function textsOf(message: zmsg.Zmsg): string[] {
  return zmsg.frames(message).map(zframe.strdup)
}
