// A file of its own, so that a program that only uses sockets does not load the prototypes of all classes.

import { classes } from '../generated/index.ts'
import type { VariadicKind } from './declaration.ts'

/** The declarations from the header of one class. */
export interface GeneratedClass {
  prototypes: Readonly<Record<string, string>>
  variadics?: Readonly<Record<string, VariadicKind>>
}

/** Returns all classes of libczmq, and libzmq. */
export function allClasses(): GeneratedClass[] {
  return Object.values(classes)
}
