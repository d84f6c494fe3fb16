/**
 * Idempotency-Key (draft-ietf-httpapi-idempotency-key-header): a change that is resent with its key is applied once,
 * and gets the same response from any node.
 *
 * Nothing extra is stored. The command id is derived from the sender, the key and the request; the replicated state
 * applies an id once and remembers the last 10,000, also in snapshots. The response is rebuilt from the command's audit
 * entry. A refused change leaves the key free, so it can be fixed and resent with the same key.
 */
import { createHash } from 'node:crypto'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import { fieldProblem } from '../contract/coded.ts'
import type { AuditEntry } from '../../state/types.ts'
import type { NodeContext } from './context.ts'
import { YamlText } from './document.ts'
import { identityOfRequest, safeMethods } from '../auth/guard.ts'
import { invalidField, problem } from '../contract/problems.ts'

/** Rebuilds the original response. `entry` is the command's audit entry; undefined if it changed nothing. */
export type AnswerAgain = (entry: AuditEntry | undefined, request: FastifyRequest, reply: FastifyReply) => FastifyReply

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The route accepts an Idempotency-Key (other writes refuse it), and may `submit` one command per request. */
    answerAgain?: AnswerAgain
  }
  interface FastifyRequest {
    /** The command id that the Idempotency-Key determines; null without a key. */
    commandId: string | null
  }
}

/** For the OpenAPI document of routes that take it. */
export const idempotencyKeyHeader = {
  'idempotency-key': {
    type: 'string',
    description:
      'A unique key for this change, such as a UUID: 1 to 200 visible ASCII characters. A retry with the same key, on any node, gets the original response and is not applied again. The cluster remembers its last 10,000 changes.',
  },
} as const

/** Looks up the key before the handler runs. Call it after `addGuard`, because keys are scoped to the caller. */
export function addIdempotency(app: FastifyInstance, context: NodeContext): void {
  app.decorateRequest('commandId', null)
  app.addHook('preHandler', async (request, reply) => {
    const header = request.headers['idempotency-key']
    if (header === undefined || isDryRun(request)) return undefined
    const { answerAgain: again, changes } = request.routeOptions.config
    if (again === undefined) {
      if (safeMethods.has(request.method) || changes === false) return undefined
      // A client that sends a key relies on it, so it must not be ignored.
      return invalidField(
        reply,
        apiMessages.keyUnsupported(),
        '/headers/idempotency-key',
        apiMessages.notSupportedHere(),
      )
    }
    const key = /^\s*(?:"([!#-~]{1,200})"|([!#-~]{1,200}))\s*$/.exec(String(header))
    if (key === null) {
      const message = apiMessages.keyFormat()
      return invalidField(reply, apiMessages.keyInvalid({ message }), '/headers/idempotency-key', message)
    }
    // The separator is unambiguous, because names have no control characters.
    const sender = `key.${digest(`${identityOfRequest(request).name}\n${key[1] ?? key[2]}`)}.`
    const id = `${sender}${digest(contentOf(request))}`
    const made = context
      .state()
      .commandResults(sender)
      .filter(([, { code }]) => code === 'ok')
    if (made.some(([known]) => known.startsWith(id))) return answerAgain(id, request, reply, context)
    if (made.length > 0) {
      return problem(reply, 'idempotency-key-reused', apiMessages.keyReused(), {
        problems: [fieldProblem('/headers/idempotency-key', apiMessages.keyUsed())],
      })
    }
    request.commandId = id
    return undefined
  })
}

/** The response to a request whose command `id` was applied before. */
export function answerAgain(
  id: string,
  request: FastifyRequest,
  reply: FastifyReply,
  context: NodeContext,
): FastifyReply {
  const fate = context
    .state()
    .commandResults(id)
    .find(([, { code }]) => code === 'ok')?.[1]
  const again = request.routeOptions.config.answerAgain
  if (fate === undefined || again === undefined) throw new Error(`nothing is known of the command ${id}`)
  const [entry] = context.state().audit(fate.index + 1, 1)
  if (entry === undefined) return problem(reply, 'not-found', apiMessages.responseExpired())
  void reply.header('idempotency-replayed', 'true')
  return again(entry.index === fate.index ? entry : undefined, request, reply)
}

const underWay = new WeakMap<NodeContext, Map<string, Promise<unknown>>>()

/** Waits for an operation already running on this node under the same id, instead of starting it again. */
export function once<T>(context: NodeContext, id: string, begin: () => Promise<T>): Promise<T> {
  const known = underWay.get(context) ?? new Map<string, Promise<unknown>>()
  underWay.set(context, known)
  const first = known.get(id) as Promise<T> | undefined
  if (first !== undefined) return first
  const result = begin().finally(() => known.delete(id))
  known.set(id, result)
  return result
}

function isDryRun(request: FastifyRequest): boolean {
  return (request.query as { readonly dryRun?: boolean }).dryRun === true
}

/** The parts of a request that a retry must repeat exactly. */
function contentOf({ method, url, headers, body }: FastifyRequest): string {
  const text = body instanceof YamlText && body.decoded.ok ? body.decoded.text : JSON.stringify(body ?? null)
  const base = /\d+/.exec(String(headers['haechi-base-revision']))?.[0]
  return [method, url, base === undefined ? (headers['if-match'] ?? '') : `"${base}"`, text].join('\n')
}

/** A hash of 22 characters. */
function digest(text: string): string {
  return createHash('sha256').update(text).digest().subarray(0, 16).toString('base64url')
}
