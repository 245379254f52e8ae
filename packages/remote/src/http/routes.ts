import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Services } from '../gateway/services.ts'
import { prometheusText } from '../services/prometheus.ts'
import { Bodies, type BodyOptions } from './body.ts'
import { answerCall, isMember } from './call.ts'
import { HttpFailure } from './failure.ts'
import type { Guard } from './guard.ts'
import { PAGE, PAGE_HEADERS, PAGE_TYPE } from './page.ts'
import { argumentsIn, type Given } from './request.ts'
import type { Requests } from './requests.ts'
import { sendJson, sendWhole } from './response.ts'
import { type Target, targetOf } from './target.ts'
import { fieldsOf } from './text.ts'

/** What {@link Routes} need of their gateway. */
export interface RoutesOptions {
  readonly guard: Guard
  readonly services: Services
  readonly requests: Requests
  readonly bodies: BodyOptions
  /** Milliseconds for a result. */
  readonly timeout: number | undefined
  /** How many requests were answered with each status. */
  readonly answers: ReadonlyMap<number, number>
}

const SAFE = ['GET', 'HEAD']
const ALLOWED = 'GET, HEAD, POST, OPTIONS'
const ALLOWED_HEADERS =
  'authorization, content-encoding, content-type, last-event-id, traceparent, tracestate, x-correlation-id, x-czmq-key, x-czmq-options, x-czmq-token'

/** What the gateway does for a method and a path. */
export class Routes {
  readonly #options: RoutesOptions
  readonly #bodies: Bodies

  constructor(options: RoutesOptions) {
    this.#options = options
    this.#bodies = new Bodies(options.bodies)
  }

  /**
   * Answers a request.
   *
   * @param signal - Aborted when the client has gone.
   * @throws Whatever the client is to be told: a {@link HttpFailure}, or an error of the call.
   */
  async answer(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const { guard, requests } = this.#options
    const target = targetOf(request)
    const { method = '' } = request
    const isPage = target.path.join('/') === ''
    if (isPage && SAFE.includes(method)) {
      for (const [name, value] of Object.entries(PAGE_HEADERS)) response.setHeader(name, value)
      sendWhole(response, PAGE_TYPE, PAGE)
      return
    }
    guard.checkOrigin(request, target.host)
    for (const [name, value] of Object.entries(guard.corsHeaders(request))) response.setHeader(name, value)
    const allow = isPage ? 'GET, HEAD, OPTIONS' : ALLOWED
    if (method === 'OPTIONS') {
      response.writeHead(204, optionsHeaders(allow)).end()
      return
    }
    guard.checkKey(request)
    if (isPage || !(SAFE.includes(method) || method === 'POST'))
      throw new HttpFailure(405, `${method} is not supported here: use ${allow}`, { allow })
    requests.checkRoom()
    await this.#route(request, response, target, signal)
  }

  async #route(
    request: IncomingMessage,
    response: ServerResponse,
    target: Target,
    signal: AbortSignal,
  ): Promise<void> {
    const { services, requests, timeout } = this.#options
    const [first, name, method, ...more] = target.path
    if (first === 'call' && name !== undefined && method !== undefined && more.length === 0) {
      if (method !== '$meta' && !isMember(method)) throw new HttpFailure(404, 'There is no such method')
      const given = await this.#given(request, response, target.query)
      requests.serve(response)
      if (method === '$meta') sendJson(response, (await services.find(name)).about)
      else await answerCall(request, response, services, { name, method, given, signal, timeout })
      return
    }
    requests.serve(response)
    if (first === 'services' && name === undefined) sendJson(response, await services.list())
    else if (first === 'metrics' && name === undefined) await this.#metrics(response)
    else throw new HttpFailure(404, 'There is /, /services, /metrics and /call/<interface>/<method>')
  }

  /** The arguments of a call: from the body if there are any, else from the query. */
  async #given(request: IncomingMessage, response: ServerResponse, query: string): Promise<Given> {
    if (request.method === 'POST') {
      const given = argumentsIn(await this.#bodies.read(request, response), request.headers['content-type'])
      if (given) return given
    }
    return fieldsOf(query, 'query')
  }

  async #metrics(response: ServerResponse): Promise<void> {
    const { services, answers } = this.#options
    const own = [...answers].map(
      ([status, count]) => `czmq_gateway_answers_total{status="${status}"} ${count}\n`,
    )
    const text = [
      prometheusText(await services.metrics()),
      '# HELP czmq_gateway_answers_total Requests that were answered, by status.\n# TYPE czmq_gateway_answers_total counter\n',
      ...own,
    ].join('')
    sendWhole(response, 'text/plain; version=0.0.4; charset=utf-8', text)
  }
}

/** What may be done with a path; pages of other origins ask by it whether they may. */
function optionsHeaders(allow: string): Record<string, string> {
  return {
    allow,
    'access-control-allow-methods': allow,
    'access-control-allow-headers': ALLOWED_HEADERS,
    'access-control-max-age': '600',
  }
}
