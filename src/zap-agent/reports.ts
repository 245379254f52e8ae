// Describes a decision for the program, and for CZMQ's log.

import { C } from '../raw/index.ts'
import type { DecisionReport } from '../zap/link.ts'
import type { Verdict, ZapStatus } from '../zap/reply.ts'
import type { ZapRequest } from '../zap/request.ts'

export function toDecisionReport(
  { address, domain, routingId, credentials }: ZapRequest,
  verdict: Verdict,
): Omit<DecisionReport, 'question'> {
  const publicKey = credentials.mechanism === 'CURVE' ? credentials.publicKey : null
  return { address, domain, mechanism: credentials.mechanism, publicKey, routingId, ...verdict }
}

const STATUS_LABELS: Record<ZapStatus, string> = {
  200: 'accepted',
  300: 'temporarily refused',
  400: 'rejected',
  500: 'failed',
}

/** Writes a decision to CZMQ's log, without user names or keys. */
export function logDecision({ address, domain, credentials }: ZapRequest, { status }: Verdict): void {
  const line = `ZAP: ${STATUS_LABELS[status]} ${credentials.mechanism} from ${JSON.stringify(address)}, domain ${JSON.stringify(domain)}`
  C.zsys_info('%s', line)
}
