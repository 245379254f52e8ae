// This is a separate file so that a program that only uses sockets does not load the prototypes of all
// classes.

import { classes } from '../generated/index.ts'
import type { VariadicKind } from './declaration.ts'

/** The declarations from the header of one class. */
export interface GeneratedClass {
  prototypes: Readonly<Record<string, string>>
  variadics?: Readonly<Record<string, VariadicKind>>
}

/** Returns the declarations of libzmq and of every libczmq class. */
export function allClasses(): GeneratedClass[] {
  return Object.values(classes)
}
