import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Context } from '../client/context.ts'
import type { Services } from '../gateway/services.ts'
import { Bodies, type BodyOptions } from './body.ts'
import { answerCall, choiceOf, isMember } from './call.ts'
import type { Dashboard } from './dashboard/index.ts'
import { HttpFailure } from './failure.ts'
import type { Guard } from './guard.ts'
import type { Health } from './health.ts'
import { Scraper } from './metrics.ts'
import { openApiOf } from './openapi.ts'
import { PAGE, PAGE_HEADERS, PAGE_TYPE } from './page.ts'
import { argumentsIn, type Given } from './request.ts'
import type { Requests } from './requests.ts'
import { JSON_TYPE, sendJson, sendWhole } from './response.ts'
import { type Target, targetOf } from './target.ts'
import { fieldsOf } from './text.ts'

/** The parts of the gateway that {@link Routes} uses. */
export interface RoutesOptions {
  readonly context: Context
  readonly guard: Guard
  readonly health: Health
  readonly dashboard: Dashboard
  readonly services: Services
  readonly requests: Requests
  readonly bodies: BodyOptions
  /** The timeout of a call, in milliseconds. */
  readonly timeout: number | undefined
  /** The number of responses sent with each status. */
  readonly answers: ReadonlyMap<number, number>
}

const PROMETHEUS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'
const ROUTES = '/, /services, /metrics, /health, /openapi.json and /call/<interface>/<method>'
const SAFE = ['GET', 'HEAD']
const ALLOWED = 'GET, HEAD, POST, OPTIONS'
const ALLOWED_HEADERS =
  'authorization, baggage, content-encoding, content-type, last-event-id, traceparent, tracestate, x-correlation-id, x-czmq-key, x-czmq-options, x-czmq-service, x-czmq-token'

/** Dispatches requests by method and path. */
export class Routes {
  readonly #options: RoutesOptions
  readonly #bodies: Bodies
  readonly #scraper: Scraper

  constructor(options: RoutesOptions) {
    this.#options = options
    this.#bodies = new Bodies(options.bodies)
    this.#scraper = new Scraper(options.context, options.services.exposure)
  }

  /**
   * Handles a request.
   *
   * @param signal - Aborted when the client disconnects.
   * @throws The error to send to the client: an {@link HttpFailure}, or the error of the call.
   */
  async answer(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const { guard, health, requests } = this.#options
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
    // Load balancers probe without a key, and a busy gateway is still healthy
    if (target.path.join('/') === 'health' && SAFE.includes(method)) {
      if (!(await health.check()))
        throw new HttpFailure(503, 'No nameserver responds and accepts this gateway')
      sendJson(response, { status: 'ok' })
      return
    }
    guard.checkKey(request)
    if (isPage || !(SAFE.includes(method) || method === 'POST'))
      throw new HttpFailure(405, `${method} is not supported here: use ${allow}`, { allow })
    const [first, view = '', ...more] = target.path
    // The dashboard bypasses the request limit, because it is needed most under overload
    if (first === 'dashboard' && more.length === 0) {
      const reply = await this.#options.dashboard.reply(view, fieldsOf(target.query, 'query'))
      sendWhole(response, JSON_TYPE, JSON.stringify(reply))
      return
    }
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
      if (method === '$meta') sendJson(response, (await services.find(name, choiceOf(request.headers))).about)
      else await answerCall(request, response, services, { name, method, given, signal, timeout })
      return
    }
    requests.serve(response)
    await this.#describe(request, response, target.path.join('/'))
  }

  /** Handles `/services`, `/metrics` and `/openapi.json`. */
  async #describe(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
    const { services, guard, answers } = this.#options
    if (path === 'services') sendJson(response, await services.list())
    else if (path === 'metrics') sendWhole(response, PROMETHEUS_TYPE, await this.#scraper.text(answers))
    else if (path === 'openapi.json') {
      const { token } = choiceOf(request.headers)
      sendJson(response, await openApiOf(services, { token, hasKey: guard.hasKey }))
    } else throw new HttpFailure(404, `There is ${ROUTES}`)
  }

  async #given(request: IncomingMessage, response: ServerResponse, query: string): Promise<Given> {
    if (request.method !== 'POST') return { body: null, query }
    const bytes = await this.#bodies.read(request, response)
    return { body: argumentsIn(bytes, request.headers['content-type']), query }
  }
}

/** Returns the headers of a response to OPTIONS, including a CORS preflight. */
function optionsHeaders(allow: string): Record<string, string> {
  return {
    allow,
    'access-control-allow-methods': allow,
    'access-control-allow-headers': ALLOWED_HEADERS,
    'access-control-max-age': '600',
  }
}
