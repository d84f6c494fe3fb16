/** Certificate signing requests. The receiving node generates and seals the key, and no route returns it. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { type Static, Type } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import { certificatesMessages } from '../../../../messages/en/certificates.ts'
import { coded, type Message, messageAt } from '../../../../messages/message.ts'
import type { RecordWrite } from '../../../state/records.ts'
import { Refused } from '../../../traffic/certificates/parts.ts'
import { SigningRequest } from '../../../traffic/certificates/schemas.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import {
  pendingRequest,
  pendingRequests,
  requestAddition,
  requestRemoval,
} from '../../../traffic/certificates/signing-requests.ts'
import { createRequest } from '../../../traffic/certificates/signing-settings.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { problem } from '../../contract/problems.ts'
import { refused } from '../../contract/refusal.ts'
import {
  CertificateQuery,
  CertificateResult,
  SigningReplyBody,
  SigningRequestBody,
} from '../../contract/schemas/certificates.ts'
import { NameParameter } from '../../contract/schemas/common.ts'
import { submitAsCaller } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { faulty, maxBodyBytes, mayReplace, putCertificate, versionHeaders } from './certificates.ts'
import { writeSigningRequest } from './signing-request-writer.ts'

const maxPending = 100
/** An RSA key occupies a thread of the pool for up to seconds. */
const maxCreating = 2

export function signingRequestRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'certificates')
  const { context } = options
  let creating = 0

  routes.get(
    '/certificate-requests',
    { access: 'viewer', summary: 'All pending signing requests', response: { 200: Type.Array(SigningRequest) } },
    () => pendingRequests(context.state()).map(({ request }) => request),
  )

  routes.get(
    '/certificate-requests/:name',
    {
      access: 'viewer',
      summary: 'One pending signing request',
      params: NameParameter,
      response: { 200: SigningRequest },
    },
    ({ params: { name } }, reply) => pendingRequest(context.state(), name)?.request ?? missing(reply, name),
  )

  routes.post(
    '/certificate-requests/:name',
    {
      access: 'operator',
      needsQuorum: true,
      takesLong: true,
      summary: 'Generate a private key and a signing request',
      description:
        'If a certificate has this name, it stays in use and supplies the fields that are left out. An empty text removes an attribute of its subject. A pending request is never replaced.',
      params: NameParameter,
      body: SigningRequestBody,
      response: { 201: SigningRequest },
    },
    async (request, reply) => {
      if (creating >= maxCreating)
        return problem(reply, 'too-many-requests', certificatesMessages.busy(), { retryAfterMs: 1000 })
      creating++
      try {
        return await create(request, reply, context)
      } catch (error) {
        if (!(error instanceof Refused)) throw error
        return faulty(reply, [fieldProblem(error.field, error.coded)])
      } finally {
        creating--
      }
    },
  )

  routes.post(
    '/certificate-requests/:name/complete',
    {
      access: 'operator',
      needsQuorum: true,
      bodyLimit: maxBodyBytes,
      summary: 'Store the certificate that a CA has issued for a signing request',
      description:
        'Adds or replaces the certificate of this name, with the checks of an upload, and removes the request.',
      params: NameParameter,
      querystring: CertificateQuery,
      headers: versionHeaders,
      body: SigningReplyBody,
      response: { 200: CertificateResult, 201: CertificateResult },
    },
    async (request, reply) => {
      const { name } = request.params
      await context.readBarrier()
      if (pendingRequest(context.state(), name) === undefined) return missing(reply, name)
      return putCertificate(request, request.body, reply, options, true)
    },
  )

  routes.delete(
    '/certificate-requests/:name',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Remove a signing request and its private key',
      params: NameParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const { name } = request.params
      if (!mayReplace(request, reply, name, context)) return reply
      const pending = pendingRequest(context.state(), name)
      if (pending === undefined) return missing(reply, name)
      const detail = certificatesMessages.requestRemoved({ name })
      return (await commit(reply, context, requestRemoval(pending), detail)) ? reply.code(204).send() : reply
    },
  )
}

type Creation = FastifyRequest<{ Params: Static<typeof NameParameter>; Body: Static<typeof SigningRequestBody> }>

/** Throws `Refused`. */
async function create(request: Creation, reply: FastifyReply, context: NodeContext): Promise<FastifyReply> {
  const { name } = request.params
  if (!mayReplace(request, reply, name, context)) return reply
  const sealer = sealerOf(context.directory)
  if (sealer === undefined) return problem(reply, 'not-ready', apiMessages.noClusterKey())
  const state = context.state()
  // Replacing it would discard the key that the CA is signing.
  if (pendingRequest(state, name) !== undefined)
    return problem(reply, 'in-use', certificatesMessages.requestPending({ name }))
  if (pendingRequests(state).length >= maxPending)
    throw new Refused('', certificatesMessages.tooManyRequests({ max: maxPending }))
  const known = state.certificate(name)
  if (known?.kind === 'authority') throw new Refused('/name', apiMessages.nameOfAuthority({ name }))
  const { request: created, key } = await createRequest(name, request.body, known?.chain)
  const detail = certificatesMessages.requestCreated({ name, subject: created.subject })
  return (await commit(reply, context, requestAddition(created, key, sealer), detail))
    ? reply.code(201).send(created)
    : reply
}

/** Records are not audited, so an audit entry comes first. False: the error response has been sent. */
async function commit(
  reply: FastifyReply,
  context: NodeContext,
  write: RecordWrite,
  detail: Message,
): Promise<boolean> {
  const action = write.value === null ? 'certificate.request-remove' : 'certificate.request'
  const entry = { kind: 'audit', action, ...coded('detail', detail) } as const
  if ((await submitAsCaller(reply, context, entry)) === undefined) return false
  const result = await writeSigningRequest(reply.request, context, write)
  if (!result.ok) refused(reply, result.refusal)
  else if (result.outcome.code === 'ok' || result.outcome.code === 'duplicate') return true
  else problem(reply, 'certificate-changed', apiMessages.unchanged({ cause: messageAt(result.outcome, 'detail') }))
  return false
}

function missing(reply: FastifyReply, name: string): FastifyReply {
  return problem(reply, 'not-found', certificatesMessages.noRequest({ name }))
}
