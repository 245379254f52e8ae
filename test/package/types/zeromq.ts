import type * as zeromq from 'zeromq'
import type * as zeromqDraft from 'zeromq/draft.js'
import type * as ours from '../../../src/index.ts'
import type * as classes from '../../../src/sockets/classes/index.ts'
import type * as draft from '../../../src/sockets/draft/index.ts'

/**
 * Checks that czmq has the API of zeromq.js, with compatible parameters and results. "Ours" is czmq, and
 * "theirs" is zeromq.js. Nothing here runs: `tsc` is the test.
 */

/** Compiles only for `true`. Otherwise the compiler's error shows the mismatch. */
type Expect<_Holds extends true> = never
type Extends<Left, Right> = [Left] extends [Right] ? true : { expected: Right; found: Left }

/**
 * Members whose types are other classes of each package. They cannot be identical, so they are compared
 * separately.
 */
type SeparatelyCompared = 'context' | 'events'

type Call = (...values: never) => unknown
type Names<T> = Exclude<keyof T, SeparatelyCompared>
type Missing<Theirs, Ours> = Exclude<keyof Theirs, keyof Ours>

/** Compares return types. If theirs returns nothing, ours may return a value, but not a promise. */
type IsCompatibleResult<Given, Expected> =
  Extends<Expected, void> extends true
    ? Given extends Promise<unknown>
      ? { expected: Expected; found: Given }
      : true
    : Extends<Expected, Promise<void>> extends true
      ? Extends<Given, Promise<unknown>>
      : Extends<Given, Expected>

/**
 * Whether our function can replace theirs. TypeScript compares methods bivariantly, so a method with narrower
 * parameters would pass. Parameter lists are therefore compared as tuples.
 */
type CanStandFor<Ours, Theirs> = [Ours, Theirs] extends [
  (...values: infer Taken) => infer Given,
  (...values: infer Values) => infer Expected,
]
  ? Extends<Values, Taken> extends true
    ? IsCompatibleResult<Given, Expected>
    : { expected: Taken; found: Values }
  : { expected: Theirs; found: Ours }

/** The methods whose parameters or results are incompatible. */
type WrongMethods<Theirs, Ours> = {
  [Name in Names<Theirs>]: Theirs[Name] extends Call
    ? Name extends keyof Ours
      ? CanStandFor<Ours[Name], Theirs[Name]> extends true
        ? never
        : Name
      : Name
    : never
}[Names<Theirs>]

/** The properties whose types differ, for reading or for writing. */
type WrongProperties<Theirs, Ours> = {
  [Name in Names<Theirs>]: Theirs[Name] extends Call
    ? never
    : Name extends keyof Ours
      ? Extends<Ours[Name], Theirs[Name]> extends true
        ? Extends<Theirs[Name], Ours[Name]> extends true
          ? never
          : Name
        : Name
      : Name
}[Names<Theirs>]

/** `type` is compared as a number: theirs is a const enum, which no other type can be. */
type Comparable<T> = Omit<T, 'type' | typeof Symbol.asyncIterator>
type Mismatch<Theirs, Ours> =
  | Missing<Theirs, Ours>
  | WrongMethods<Comparable<Theirs>, Comparable<Ours>>
  | WrongProperties<Comparable<Theirs>, Comparable<Ours>>

type Instance<T> = T extends new (...values: never) => infer I ? I : never
type Mismatches<Theirs, Ours> = {
  [Name in keyof Theirs & keyof Ours as Mismatch<Instance<Theirs[Name]>, Instance<Ours[Name]>> extends never
    ? never
    : Name]: Mismatch<Instance<Theirs[Name]>, Instance<Ours[Name]>>
}

type OptionsOf<T> = T extends new (options?: infer O) => object ? NonNullable<O> : never
/**
 * The options that ours lacks, or whose values it rejects. Missing options need their own check, because an
 * object may have more properties than its type.
 */
type WrongOptions<Theirs, Ours> =
  Missing<Theirs, Ours> | (Extends<Omit<Theirs, 'context'>, Ours> extends true ? never : 'values')
type OptionsMismatches<Theirs, Ours> = {
  [Name in keyof Theirs & keyof Ours as WrongOptions<
    OptionsOf<Theirs[Name]>,
    OptionsOf<Ours[Name]>
  > extends never
    ? never
    : Name]: WrongOptions<OptionsOf<Theirs[Name]>, OptionsOf<Ours[Name]>>
}

type EmptyObject = Record<never, never>
type TheirSocketNames =
  | 'Pair'
  | 'Publisher'
  | 'Subscriber'
  | 'Request'
  | 'Reply'
  | 'Dealer'
  | 'Router'
  | 'Pull'
  | 'Push'
  | 'XPublisher'
  | 'XSubscriber'
  | 'Stream'
type TheirSockets = Pick<typeof zeromq, TheirSocketNames>

/** Sample types that prove that the comparison detects mismatches. */
interface Example {
  take(value: string | number, options?: { id?: string }): void
  give(): string
}
interface NarrowParameter {
  take(value: string, options?: { id?: string }): void
  give(): string
}
interface WideResult {
  take(value: string | number, options?: { id?: string }): void
  give(): string | null
}

/** The event for which czmq has more error codes: those of WebSockets, and those of later libzmq versions. */
type EventWithMoreCodes = 'handshake:error:protocol'
/** The events that a listener written for zeromq.js would not accept. */
type WrongEvents = {
  [Type in zeromq.EventType]: ours.EventOfType<Type> extends zeromq.EventOfType<Type> ? never : Type
}[zeromq.EventType]

export type Checks = [
  Expect<Extends<Mismatch<Example, Example>, never>>,
  Expect<Extends<'take', Mismatch<Example, NarrowParameter>>>,
  Expect<Extends<'give', Mismatch<Example, WideResult>>>,
  // Every named value export exists. Types are checked individually below.
  Expect<Extends<Exclude<keyof typeof zeromq, 'default'>, keyof typeof ours>>,
  // Every class exists, with compatible members and constructor options.
  Expect<Extends<TheirSocketNames, keyof typeof classes>>,
  Expect<Extends<Exclude<keyof typeof zeromqDraft, 'default'>, keyof typeof draft>>,
  Expect<Extends<EmptyObject, Mismatches<TheirSockets, typeof classes>>>,
  Expect<Extends<EmptyObject, Mismatches<typeof zeromqDraft, typeof draft>>>,
  Expect<Extends<EmptyObject, OptionsMismatches<TheirSockets, typeof classes>>>,
  Expect<Extends<EmptyObject, OptionsMismatches<typeof zeromqDraft, typeof draft>>>,
  Expect<Extends<ours.SocketOptions<classes.Dealer>['context'], ours.Context | undefined>>,
  Expect<Extends<keyof zeromq.RouterConnectOptions, keyof ours.RouterConnectOptions>>,
  Expect<Extends<keyof zeromq.StreamConnectOptions, keyof ours.StreamConnectOptions>>,
  // The protected methods.
  Expect<CanStandFor<ours.Dealer['getBoolOption'], zeromq.Dealer['getBoolOption']>>,
  Expect<CanStandFor<ours.Dealer['setBoolOption'], zeromq.Dealer['setBoolOption']>>,
  Expect<CanStandFor<ours.Dealer['getInt32Option'], zeromq.Dealer['getInt32Option']>>,
  Expect<CanStandFor<ours.Dealer['setInt32Option'], zeromq.Dealer['setInt32Option']>>,
  Expect<CanStandFor<ours.Dealer['getUint32Option'], zeromq.Dealer['getUint32Option']>>,
  Expect<CanStandFor<ours.Dealer['setUint32Option'], zeromq.Dealer['setUint32Option']>>,
  Expect<CanStandFor<ours.Dealer['getInt64Option'], zeromq.Dealer['getInt64Option']>>,
  Expect<CanStandFor<ours.Dealer['setInt64Option'], zeromq.Dealer['setInt64Option']>>,
  Expect<CanStandFor<ours.Dealer['getUint64Option'], zeromq.Dealer['getUint64Option']>>,
  Expect<CanStandFor<ours.Dealer['setUint64Option'], zeromq.Dealer['setUint64Option']>>,
  Expect<CanStandFor<ours.Dealer['getStringOption'], zeromq.Dealer['getStringOption']>>,
  Expect<CanStandFor<ours.Dealer['setStringOption'], zeromq.Dealer['setStringOption']>>,
  // `bind` resolves to the endpoint.
  Expect<Extends<Awaited<ReturnType<classes.Pull['bind']>>, string>>,
  // The named types.
  Expect<Extends<ours.Message, zeromq.Message>>,
  Expect<Extends<zeromq.Message, ours.Message>>,
  Expect<Extends<ours.MessageLike, zeromq.MessageLike>>,
  Expect<Extends<zeromq.MessageLike, ours.MessageLike>>,
  Expect<Extends<ours.Readable, zeromq.Readable>>,
  Expect<Extends<ours.Writable, zeromq.Writable>>,
  Expect<Extends<ours.Readable<[ours.Message, ours.Message]>, zeromq.Readable<[ours.Message, ours.Message]>>>,
  Expect<
    Extends<
      ours.Writable<ours.MessageLike, [{ group: string }]>,
      zeromq.Writable<ours.MessageLike, [{ group: string }]>
    >
  >,
  // The values of `for await`.
  Expect<Extends<IteratedBy<classes.Pull>, IteratedBy<zeromq.Pull>>>,
  Expect<Extends<IteratedBy<classes.Stream>, IteratedBy<zeromq.Stream>>>,
  // The context and its options.
  Expect<Extends<Mismatch<zeromq.Context, ours.Context>, never>>,
  Expect<Extends<WrongOptions<OptionsOf<typeof zeromq.Context>, ours.ContextOptions>, never>>,
  Expect<CanStandFor<ours.Context['getBoolOption'], zeromq.Context['getBoolOption']>>,
  Expect<CanStandFor<ours.Context['setBoolOption'], zeromq.Context['setBoolOption']>>,
  Expect<CanStandFor<ours.Context['getInt32Option'], zeromq.Context['getInt32Option']>>,
  Expect<CanStandFor<ours.Context['setInt32Option'], zeromq.Context['setInt32Option']>>,
  // Observers and their events.
  Expect<Extends<classes.Pull['events'], ours.Observer>>,
  Expect<Extends<Mismatch<Omit<zeromq.Observer, 'on' | 'off' | 'receive'>, ours.Observer>, never>>,
  Expect<Extends<Missing<zeromq.Observer, ours.Observer>, never>>,
  Expect<Extends<[classes.Pull], ConstructorParameters<typeof ours.Observer>>>,
  Expect<Extends<zeromq.EventType, ours.EventType>>,
  Expect<Extends<ours.EventType, zeromq.EventType>>,
  Expect<Extends<WrongEvents, EventWithMoreCodes>>,
  Expect<
    Extends<
      zeromq.EventOfType<EventWithMoreCodes>['error']['code'],
      ours.EventOfType<EventWithMoreCodes>['error']['code']
    >
  >,
  Expect<Extends<[zeromq.EventType, (event: ours.Event) => void], Parameters<ours.Observer['on']>>>,
  Expect<Extends<[zeromq.EventType, (event: ours.Event) => void], Parameters<ours.Observer['off']>>>,
  // Proxies.
  Expect<Extends<Mismatch<Omit<zeromq.Proxy, 'frontEnd' | 'backEnd'>, ours.Proxy>, never>>,
  Expect<Extends<ours.Proxy<classes.Router, classes.Dealer>['frontEnd'], classes.Router>>,
  Expect<Extends<ours.Proxy<classes.Router, classes.Dealer>['backEnd'], classes.Dealer>>,
  Expect<Extends<[classes.Router, classes.Dealer], ConstructorParameters<typeof ours.Proxy>>>,
  // The rest.
  Expect<Extends<typeof ours.capability, typeof zeromq.capability>>,
  Expect<Extends<keyof typeof zeromq.capability, keyof typeof ours.capability>>,
  Expect<CanStandFor<typeof ours.curveKeyPair, typeof zeromq.curveKeyPair>>,
  Expect<Extends<typeof ours.version, typeof zeromq.version>>,
  Expect<Extends<typeof ours.context, ours.Context>>,
]

type IteratedBy<T extends { [Symbol.asyncIterator](): AsyncIterator<unknown, undefined> }> =
  ReturnType<T[typeof Symbol.asyncIterator]> extends AsyncIterator<infer M, undefined> ? M : never
