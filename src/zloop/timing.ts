import { integer, milliseconds } from '../common/arguments.ts'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { monotonicTime } from '../common/timers.ts'
import type { Zloop } from './kind.ts'
import type { Reactor } from './reactor.ts'
import { checkHandler, reactorOf } from './reactors.ts'

/**
 * A handler for an expired timer or ticket. It receives the loop, the id and its `arg`. Returning -1 or
 * `false` ends the loop.
 */
export type TimerHandler<Arg = void> = (loop: Zloop, id: number, arg: Arg) => unknown

const MAX_TIMER_ID = Number.MAX_SAFE_INTEGER

/**
 * Calls a handler every `delay` milliseconds, `times` times in total. The timer starts with `zloop.start`, or
 * now if the loop is running. Returns an id for {@link timerEnd}.
 *
 * C: `zloop_timer`
 * @param delay - Milliseconds, 0 to 2147483647.
 * @param times - 0 repeats forever.
 * @param arg - Passed to the handler as its last argument.
 * @throws {@link CzmqError} `ENOBUFS` if the limit set by {@link setMaxTimers} is reached.
 */
export function timer<Arg = void>(
  self: Zloop,
  delay: number,
  times: number,
  handler: TimerHandler<Arg>,
  arg?: Arg,
): number {
  const reactor = reactorOf(self)
  const period = milliseconds('delay', delay, 0)
  const left = integer('times', times, 0)
  const call = checkHandler(handler)

  if (reactor.maxTimers > 0 && reactor.schedule.timerCount >= reactor.maxTimers)
    throw new CzmqError(
      'ENOBUFS',
      `ENOBUFS: the limit of ${reactor.maxTimers} timers is reached, zloop_timer`,
      {
        syscall: 'zloop_timer',
      },
    )

  const id = scheduleCall(reactor, { delay: period, left, isTicket: false }, (id) =>
    call(self, id, arg as Arg),
  )
  reactor.log(`register timer id=${id} delay=${period} times=${left}`)
  return id
}

interface TimerSettings {
  delay: number
  left: number
  isTicket: boolean
}

function scheduleCall(reactor: Reactor, settings: TimerSettings, call: (id: number) => unknown): number {
  const id = reactor.nextId()
  const scheduled = { ...settings, id, order: 0, call: () => call(id) }
  reactor.schedule.put(scheduled, monotonicTime() + settings.delay)
  return id
}

/**
 * Cancels a timer, unless it has already expired.
 *
 * C: `zloop_timer_end`
 * @param timer - The id from `zloop.timer`.
 */
export function timerEnd(self: Zloop, timer: number): void {
  const { schedule } = reactorOf(self)
  const found = schedule.get(integer('timer', timer, 1, MAX_TIMER_ID))
  if (found?.isTicket) throw invalidValue('timer', 'is a ticket')
  if (found) schedule.remove(found)
}

/**
 * Adds a ticket and returns its id, for {@link ticketReset} and {@link ticketDelete}. A ticket is a one-shot
 * timer that starts now. All tickets use the delay set by {@link setTicketDelay}.
 *
 * C: `zloop_ticket`
 * @param arg - Passed to the handler as its last argument.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` when no delay was set.
 */
export function ticket<Arg = void>(self: Zloop, handler: TimerHandler<Arg>, arg?: Arg): number {
  const reactor = reactorOf(self)
  const call = checkHandler(handler)
  if (reactor.ticketDelay === 0)
    throw invalidValue('self', 'has no delay for tickets; call zloop.setTicketDelay first')
  return scheduleCall(reactor, { delay: reactor.ticketDelay, left: 1, isTicket: true }, (id) =>
    call(self, id, arg as Arg),
  )
}

/**
 * Restarts the delay of a ticket.
 *
 * C: `zloop_ticket_reset`
 * @param ticket - The id from `zloop.ticket`.
 * @throws {@link CzmqError} `ERR_CZMQ_DESTROYED` when it has expired or was deleted.
 */
export function ticketReset(self: Zloop, ticket: number): void {
  const reactor = reactorOf(self)
  const found = findTicket(reactor, ticket)
  if (!found) throw new CzmqError('ERR_CZMQ_DESTROYED', 'This ticket has expired or was deleted')
  reactor.schedule.put(found, monotonicTime() + reactor.ticketDelay)
}

/**
 * Cancels a ticket, unless it has already expired.
 *
 * C: `zloop_ticket_delete`
 * @param ticket - The id from `zloop.ticket`.
 */
export function ticketDelete(self: Zloop, ticket: number): void {
  const reactor = reactorOf(self)
  const found = findTicket(reactor, ticket)
  if (found) reactor.schedule.remove(found)
}

function findTicket(reactor: Reactor, ticket: number): ReturnType<Reactor['schedule']['get']> {
  const found = reactor.schedule.get(integer('ticket', ticket, 1, MAX_TIMER_ID))
  if (found && !found.isTicket) throw invalidValue('ticket', 'is a timer')
  return found
}

/**
 * Sets the delay of tickets that are created or reset afterwards.
 *
 * C: `zloop_set_ticket_delay`
 * @param ticketDelay - Milliseconds, 1 to 2147483647.
 */
export function setTicketDelay(self: Zloop, ticketDelay: number): void {
  reactorOf(self).ticketDelay = milliseconds('ticketDelay', ticketDelay, 1)
}

/**
 * Sets the maximum number of timers, not counting tickets. Existing timers are kept.
 *
 * C: `zloop_set_max_timers`
 * @param maxTimers - 0 (the default) means no limit.
 */
export function setMaxTimers(self: Zloop, maxTimers: number): void {
  reactorOf(self).maxTimers = integer('maxTimers', maxTimers, 0)
}
