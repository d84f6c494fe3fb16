/** The error response for a proposal that consensus refused. */
import type { FastifyReply } from 'fastify'
import type { ProposeResult } from '../../../consensus/contract/consensus.ts'
import { problem } from './problems.ts'

export function refused(reply: FastifyReply, refusal: Extract<ProposeResult, { ok: false }>): FastifyReply {
  const { code, detail } = refusal
  if (!refusal.retrySafe) {
    return problem(
      reply,
      'unknown-fate',
      `The change was handed to the cluster, and no answer came in time: it may or may not have been made (${detail}). ${reply.request.commandId === null ? 'Before you repeat it, look at GET /api/v1/config and GET /api/v1/audit, on this node or another' : 'Repeat it with the same Idempotency-Key, on this node or another: it is made once'}.`,
    )
  }
  switch (code) {
    case 'too-large':
      return problem(reply, 'too-large', `The change is too large for the cluster's log: ${detail}`)
    case 'invalid':
      return problem(reply, 'membership-refused', `Nothing was changed: ${detail}`)
    case 'not-supported':
      return problem(reply, 'not-supported', `Nothing was changed: ${detail}.`)
    case 'overloaded':
      return problem(reply, 'overloaded', `Nothing was changed: ${detail}`, { retryAfterMs: 1000 })
    case 'stopped':
      return problem(reply, 'stopping', `Nothing was changed: ${detail}. Use another node.`, { retryAfterMs: 2000 })
    case 'no-leader':
    case 'not-leader':
    case 'timeout':
    case 'lost':
      return problem(
        reply,
        'no-quorum',
        `Nothing was changed, because no majority of the cluster's voters can be reached: ${detail}. Reading still works; changes do again as soon as a majority is back.`,
        { retryAfterMs: 1000 },
      )
    default:
      throw new Error(`unknown refusal ${String(code)}`)
  }
}
