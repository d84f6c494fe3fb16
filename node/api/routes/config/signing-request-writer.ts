/** Stores or removes the record of a signing request. */
import type { FastifyRequest } from 'fastify'
import type { RecordWrite } from '../../../state/records.ts'
import { actorOf } from '../../auth/guard.ts'
import type { NodeContext } from '../../core/context.ts'

export function writeSigningRequest(
  request: FastifyRequest,
  context: NodeContext,
  write: RecordWrite,
): ReturnType<NodeContext['submit']> {
  const actor = actorOf(request, context)
  return context.submit({ kind: 'records', actor, table: 'signing-requests', writes: [write] })
}
