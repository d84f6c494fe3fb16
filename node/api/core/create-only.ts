/** `If-None-Match: *` on a PUT (RFC 9110 §13.1.2): the request adds an object, and never replaces one. */
import type { FastifyReply } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import type { CreateOnly } from '../../state/create-only.ts'
import { problem } from '../contract/problems.ts'

export const createOnlyHeaders = {
  type: 'object',
  properties: {
    'if-none-match': { type: 'string', description: '`*`: only if this name does not exist yet. Optional.' },
  },
}

/** The field of a command that repeats the check when it is applied, because another request may come in between. */
export function createOnlyOf({ request }: FastifyReply): CreateOnly {
  return request.headers['if-none-match']?.trim() === '*' ? { expectNone: true } : {}
}

/** Sends 412 and returns true if the request may only add, and its name is taken. */
export function refusesExisting(reply: FastifyReply, name: string, exists: boolean): boolean {
  if (!exists || !createOnlyOf(reply).expectNone) return false
  problem(reply, 'name-taken', apiMessages.nameTaken({ name }))
  return true
}
