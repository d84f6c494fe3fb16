/**
 * The certificate store, which listeners and pools refer to by name. Private keys are write-only: the receiving node
 * encrypts them before they are proposed (`../../../traffic/certificates/seal.ts`).
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { type Static, Type } from 'typebox'
import { auditMessages, lines } from '../../../../messages/en/audit.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { type Message, messageAt, coded } from '../../../../messages/message.ts'
import { codedList, fieldProblem, messagesAt, problemText } from '../../contract/coded.ts'
import { authorityWarnings } from '../../../traffic/certificates/authority-warnings.ts'
import { describe } from '../../../traffic/certificates/describe.ts'
import { expiryOf } from '../../../traffic/certificates/expiry.ts'
import { certificatesOf, day } from '../../../traffic/certificates/facts.ts'
import { withKeptLists } from '../../../traffic/certificates/kept-lists.ts'
import { importCertificate } from '../../../traffic/certificates/import.ts'
import { disk } from '../../../base/disk/disk.ts'
import type { Fault, ReadInput, ReadResult } from '../../../traffic/certificates/read.ts'
import { type Sealer, sealerOf } from '../../../traffic/certificates/seal.ts'
import { Refused } from '../../../traffic/certificates/parts.ts'
import { matchReply } from '../../../traffic/certificates/signing-reply.ts'
import { pendingRequest, requestRemoval } from '../../../traffic/certificates/signing-requests.ts'
import { certificatesMessages } from '../../../../messages/en/certificates.ts'
import { writeSigningRequest } from './signing-request-writer.ts'
import { isManagedCertificate } from '../../../config/change/managed.ts'
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import { jsonBody } from '../../../base/slices/json.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { stateLimits } from '../../../state/bounded.ts'
import { sizeProblem } from '../../../state/certificates.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { CertificateContent, StoredCertificate } from '../../../state/types.ts'
import { administratorCertificates } from '../../../changes/authorization/administrator-references.ts'
import { submitAsCaller } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { settingsOf } from '../../auth/provider-claims.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { CertificateBody, CertificateQuery, CertificateResult } from '../../contract/schemas/certificates.ts'
import { CertificateDetail, CertificateView } from '../../../traffic/certificates/schemas.ts'
import { NameParameter } from '../../contract/schemas/common.ts'
import type {
  CertificateDetail as CertificateDetailType,
  CertificateResult as CertificateResultType,
  CertificateVersion,
  CertificateView as CertificateViewType,
} from '../../contract/types.ts'
import { changesMessages } from '../../../../messages/en/changes.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { certificateHazards } from '../../../changes/uploads/hazards.ts'
import { acceptedEffects } from '../../core/hard-effects.ts'
import { clientUsageFault } from '../../../traffic/certificates/client-usage.ts'
import { certificateUses } from '../../../config/expansion/certificate-uses.ts'

const importOcspMessages = disk.lazy(() => import('../../../traffic/certificates/ocsp-messages.ts'))

type Body = Static<typeof CertificateBody>
interface Change {
  readonly Params: Static<typeof NameParameter>
  readonly Querystring: Static<typeof CertificateQuery>
}

export const maxBodyBytes = 1024 * 1024

export function certificateRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'certificates')
  const { context } = options

  routes.get(
    '/certificates',
    {
      access: 'viewer',
      summary: 'All certificates, without their keys',
      response: { 200: Type.Array(CertificateView) },
    },
    async (_request, reply) => {
      const users = usersOf(context.state())
      const views = await inSlices(mapSteps(context.state().certificates, (stored) => viewOf(stored, users)))
      return reply.type('application/json; charset=utf-8').send(jsonBody(views))
    },
  )

  routes.get(
    '/certificates/:name',
    {
      access: 'viewer',
      summary: 'One certificate with its chain as PEM, without its key',
      description: 'The ETag is its version.',
      params: NameParameter,
      response: { 200: CertificateDetail },
    },
    (request, reply) => {
      const state = context.state()
      const stored = state.certificate(request.params.name)
      if (stored === undefined) return missing(reply, request.params.name)
      const replaced = state.replacedCertificate(stored.name)
      const detail: CertificateDetailType = {
        ...viewOf(stored, usersOf(state)),
        pem: stored.kind === 'key-pair' ? stored.chain : stored.certificates,
        revocations: stored.kind === 'authority' ? stored.revocations : '',
        replaced: replaced === undefined ? null : versionOf(replaced),
        ...codedList('warnings', currentWarnings(stored, state)),
      }
      return reply.header('etag', `"${stored.index}"`).send(detail)
    },
  )

  routes.put(
    '/certificates/:name',
    {
      access: 'operator',
      needsQuorum: true,
      // JSON needs two characters for each line end.
      bodyLimit: maxBodyBytes + Math.ceil(1.04 * stateLimits.revocationsBytes),
      summary: 'Add or replace a certificate',
      description:
        'The key must match the certificate, and nothing may have expired; the chain is sorted. A replacement that harms clients or lifts a revocation is refused with `hard-effects`. New handshakes on every node use it at once, and no connection is closed. One previous version is kept for rollback. If-Match replaces only that version, and If-None-Match: * only adds. A CA that verifies the identity provider or an alarm destination can be replaced only by an administrator, and not with an API token.',
      params: NameParameter,
      querystring: CertificateQuery,
      headers: versionHeaders,
      body: CertificateBody,
      response: { 200: CertificateResult, 201: CertificateResult },
    },
    (request, reply) => putCertificate(request, request.body, reply, options),
  )

  routes.post(
    '/certificates/:name/rollback',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Roll a certificate back to its previous version',
      description:
        'Swaps the two versions and their keys on every node. A second rollback would undo the first, so If-Match is required, except for a dry run.',
      params: NameParameter,
      querystring: CertificateQuery,
      headers: {
        type: 'object',
        properties: {
          'if-match': { type: 'string', description: 'The ETag of the certificate that you have read, such as "12".' },
        },
      },
      response: { 200: CertificateResult },
    },
    (request, reply) => rollBack(request, reply, options),
  )

  routes.delete(
    '/certificates/:name',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Remove a certificate',
      description:
        'With its key, and with the version that it has replaced. Refused while the configuration or the identity provider names it.',
      params: NameParameter,
      headers: versionHeaders,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const { name } = request.params
      const known = context.state().certificate(name)
      const expected = expectation(request, reply, known)
      if (!expected.ok) return reply
      if (known === undefined) return missing(reply, name)
      const fields = usersOf(context.state()).get(name) ?? []
      if (fields.length > 0) {
        return problem(
          reply,
          'in-use',
          apiMessages.inUse({ kind: apiMessages.kindCertificate(), name, field: fields[0]! }),
          { problems: fields.slice(0, 100).map((field) => fieldProblem(field, apiMessages.refersTo({ name }))) },
        )
      }
      const outcome = await submitAsCaller(reply, context, { kind: 'certificate-remove', name, ...expected.expect })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

/** A certificate for the key of a pending signing request completes that request. `mustComplete`: refuse any other. */
export async function putCertificate(
  request: FastifyRequest<Change>,
  body: Body,
  reply: FastifyReply,
  { context }: RouteOptions,
  mustComplete = false,
): Promise<FastifyReply> {
  const { name } = request.params
  if (!mayReplace(request, reply, name, context)) return reply
  const known = context.state().certificate(name)
  const expected = expectation(request, reply, known)
  if (!expected.ok) return reply
  const sealer = sealerOf(context.directory)
  if (sealer === undefined) return problem(reply, 'not-ready', apiMessages.noClusterKey())
  const pending = mustComplete || needsKey(body) ? pendingRequest(context.state(), name) : undefined
  const match = pending && matchReply(body.certificate!, pending, sealer, known?.kind === 'key-pair' ? known.chain : '')
  if (match instanceof Refused && (mustComplete || known === undefined))
    return faulty(reply, [fieldProblem(match.field, match.coded)])
  const signed = match instanceof Refused ? undefined : match
  const read = await contentOf(name, { ...body, ...signed?.pair }, known, sealer)
  if (!read.ok) return faulty(reply, read.faults)
  const keepsNewer = isRefreshed(name, context.state())
  // Only an empty text removes the lists, and not those of a list source.
  const removesLists = body.revocations?.trim() === '' && !keepsNewer
  const previous = context.state().replacedCertificate(name)
  const content = removesLists ? read.content : withKeptLists(read.content, known, { keepsNewer, previous })
  const found =
    content.kind === 'key-pair'
      ? read.warnings
      : currentWarnings({ ...content, index: 0, atEpochMs: 0 }, context.state())
  const warnings = [...found, ...(signed?.warnings ?? [])]
  const misfit = sizeProblem(content, context.state().level)
  if (misfit !== undefined) return faulty(reply, [fieldProblem('', apiMessages.cannotStore({ cause: misfit }))])
  const said = await assess(reply, known, content, warnings, context)
  if (said === undefined) return reply
  if (request.query.dryRun === true) return planned(reply, known, content, said, context)
  const outcome = await submitAsCaller(reply, context, {
    kind: 'certificate-put',
    certificate: content,
    ...coded('summary', summaryOf(content)),
    // If stored parts were reused, the stored version must not have changed meanwhile.
    ...((read.ofStored || content !== read.content) && known !== undefined ? { expect: known.index } : expected.expect),
  })
  if (outcome === undefined) return reply
  if (pending !== undefined && signed !== undefined) {
    const { ok } = await writeSigningRequest(request, context, requestRemoval(pending))
    if (!ok)
      Object.assign(
        said,
        codedList('warnings', [...messagesAt(said, 'warnings'), certificatesMessages.requestRemains({ name })]),
      )
  }
  return answer(
    reply.code(known === undefined ? 201 : 200),
    context.state().certificate(name) ?? { ...content, index: outcome.index, atEpochMs: Date.now() },
    said,
    context,
  )
}

/** Whether the body has a certificate without its key. */
function needsKey({ certificate, key }: Body): boolean {
  return certificate !== undefined && key === undefined && !certificate.includes('PRIVATE KEY-----')
}

async function rollBack(
  request: FastifyRequest<Change>,
  reply: FastifyReply,
  { context }: RouteOptions,
): Promise<FastifyReply> {
  const { name } = request.params
  if (!mayReplace(request, reply, name, context)) return reply
  const state = context.state()
  const known = state.certificate(name)
  const isDry = request.query.dryRun === true
  if (request.headers['if-match'] === undefined && !isDry)
    return problem(reply, 'precondition-required', apiMessages.rollbackNeedsIfMatch({ name }))
  if (!expectation(request, reply, known).ok) return reply
  if (known === undefined) return missing(reply, name)
  const before = state.replacedCertificate(name)
  if (before === undefined) return problem(reply, 'not-found', apiMessages.noEarlierVersion({ name }))
  const content = isRefreshed(name, state) ? withKeptLists(before, known, { keepsNewer: true }) : before
  const said = await assess(reply, known, content, currentWarnings(content, state), context, true)
  if (said === undefined) return reply
  if (isDry) return planned(reply, known, content, said, context)
  const outcome = await submitAsCaller(reply, context, {
    ...(content === before
      ? { kind: 'certificate-rollback', name }
      : { kind: 'certificate-put', certificate: withoutVersion(content) }),
    expect: known.index,
    ...coded('summary', summaryOf(before)),
  })
  if (outcome === undefined) return reply
  return answer(
    reply,
    context.state().certificate(name) ?? { ...before, index: outcome.index, atEpochMs: Date.now() },
    said,
    context,
  )
}

type Said = Omit<CertificateResultType, 'certificate'>

function answer(reply: FastifyReply, stored: StoredCertificate, said: Said, context: NodeContext): FastifyReply {
  const result: CertificateResultType = { certificate: viewOf(stored, usersOf(context.state())), ...said }
  return reply.header('etag', `"${stored.index}"`).send(result)
}

/** Responds to a dry run with the stored version: as If-Match, it ensures that what was reviewed is replaced. */
function planned(
  reply: FastifyReply,
  known: StoredCertificate | undefined,
  content: CertificateContent,
  said: Said,
  context: NodeContext,
): FastifyReply {
  return answer(reply, { ...content, index: known?.index ?? 0, atEpochMs: Date.now() }, said, context)
}

/** What a response says about `content` replacing `known`. Undefined: a hard effect has refused it. */
async function assess(
  reply: FastifyReply,
  known: StoredCertificate | undefined,
  content: CertificateContent,
  warnings: readonly (Message | string)[],
  context: NodeContext,
  isRollback = false,
): Promise<Said | undefined> {
  const { active, provider } = context.state()
  const next = { ...content, index: 0, atEpochMs: 0 }
  const { hazards, hosts } = await certificateHazards(
    active,
    (name) => (name === next.name ? next : undefined),
    context,
    providerUses(provider),
    isRollback,
  )
  const effects = acceptedEffects(reply, hazards)
  if (effects === undefined) return undefined
  const unfit =
    next.kind === 'key-pair' && effects.length === 0
      ? clientUsageFault(active.expanded, next.name, next.chain)
      : undefined
  return {
    ...codedList('warnings', unfit === undefined ? warnings : [...warnings, unfit]),
    ...(effects.length > 0 && { effects }),
    lostHosts: hosts.filter(({ flaw }) => flaw === undefined).map(({ host, field }) => ({ host, field })),
    endsEarlier: known !== undefined && describe(next).notAfterEpochMs < describe(known).notAfterEpochMs,
  }
}

const withoutVersion = ({ index: _index, atEpochMs: _at, ...content }: StoredCertificate): CertificateContent => content

/** Whether a list source supplies the authority's revocation lists. */
const isRefreshed = (name: string, { document }: Pick<ClusterState, 'document'>): boolean =>
  document.listSources?.some(({ authority }) => authority === name) === true

/** The warnings for a stored certificate as of now; they may differ from those at its upload. */
function currentWarnings(
  stored: StoredCertificate,
  state: Pick<ClusterState, 'document'>,
): readonly (Message | string)[] {
  const nowEpochMs = Date.now()
  if (stored.kind === 'authority') return authorityWarnings(stored, nowEpochMs, isRefreshed(stored.name, state))
  const { certificates, notBeforeEpochMs, notAfterEpochMs } = describe(stored)
  const subject = certificates[0]?.subject ?? stored.name
  return [
    ...(notAfterEpochMs <= nowEpochMs ? [apiMessages.expired({ subject, day: day(notAfterEpochMs) })] : []),
    ...(notBeforeEpochMs > nowEpochMs ? [apiMessages.notYetValid({ subject, day: day(notBeforeEpochMs) })] : []),
  ]
}

type Content =
  /** `ofStored`: certificate or key were taken from the stored one. */
  | {
      readonly ok: true
      readonly content: CertificateContent
      readonly warnings: readonly (Message | string)[]
      readonly ofStored: boolean
    }
  | { readonly ok: false; readonly faults: readonly Fault[] }

/** Validates the body, and fills in omitted parts from the stored certificate. */
async function contentOf(
  name: string,
  body: Body,
  known: StoredCertificate | undefined,
  sealer: Sealer,
): Promise<Content> {
  const { kind = 'key-pair' } = body
  const fields =
    kind === 'authority'
      ? (['certificates', 'revocations'] as const)
      : (['certificate', 'key', 'passphrase', 'pkcs12', 'ocspResponse', 'ocspFetch'] as const)
  const odd = Object.keys(body).find((field) => field !== 'kind' && !fields.some((one) => one === field))
  if (odd !== undefined) return fault(`/${odd}`, apiMessages.wrongKindField({ kind }))
  if (known !== undefined && known.kind !== kind)
    return fault('/kind', apiMessages.kindChanged({ kind: known.kind, name }))
  if (kind === 'authority') {
    if (body.certificates === undefined) return fault('/certificates', apiMessages.required())
    const { certificates, revocations = '' } = body
    const read = await importCertificate({ kind, certificates, revocations, nowEpochMs: Date.now() })
    if (!read.ok) return read
    if (read.value.kind !== 'authority') throw new Error('an authority was read as something else')
    return { ok: true, content: { name, ...read.value }, warnings: messagesAt(read, 'warnings'), ofStored: false }
  }
  const before = known?.kind === 'key-pair' ? known : undefined
  const pair = await readPair(body, before, sealer)
  if (!pair.ok) return pair
  if (pair.value.kind !== 'key-pair') throw new Error('a key pair was read as something else')
  const { chain, key } = pair.value
  const ocsp = await ocspOf(body, chain, before)
  if (!ocsp.ok) return ocsp
  const sealedKey = key === undefined ? before!.sealedKey : sealer.seal({ keyPair: name }, Buffer.from(key))
  const warnings = [...messagesAt(pair, 'warnings'), ...(ocsp.warning === undefined ? [] : [ocsp.warning])]
  const ocspFetch = body.ocspFetch ?? before?.ocspFetch ?? true
  return {
    ok: true,
    content: { kind: 'key-pair', name, chain, sealedKey, ocspResponse: ocsp.response, ocspFetch },
    warnings,
    ofStored: body.pkcs12 === undefined && (body.certificate === undefined || needsKey(body)),
  }
}

type Pair =
  /** Without `key`, the stored key is kept. */
  | {
      readonly ok: true
      readonly value:
        | { readonly kind: 'key-pair'; readonly chain: string; readonly key?: string }
        | { readonly kind: 'authority' }
      readonly warnings: readonly string[]
    }
  | Extract<ReadResult, { ok: false }>

async function readPair(
  body: Body,
  before: Extract<StoredCertificate, { kind: 'key-pair' }> | undefined,
  sealer: Sealer,
): Promise<Pair> {
  const { certificate, key, passphrase, pkcs12, ocspResponse, ocspFetch } = body
  if (before !== undefined && certificate === undefined && key === undefined && pkcs12 === undefined) {
    if (ocspResponse === undefined && ocspFetch === undefined) return fault('', apiMessages.emptyCertificateBody())
    return { ok: true, value: { kind: 'key-pair', chain: before.chain }, warnings: [] }
  }
  const given = {
    ...(certificate === undefined ? {} : { certificate }),
    ...(key === undefined ? {} : { key }),
    ...(pkcs12 === undefined ? {} : { pkcs12 }),
  }
  const stored: { certificate?: string; key?: string } = {}
  if (before !== undefined && pkcs12 === undefined) {
    if (certificate === undefined) stored.certificate = before.chain
    // A certificate that was renewed for the same key.
    else if (needsKey(body)) {
      const opened = sealer.open({ keyPair: before.name }, before.sealedKey)
      if (opened !== undefined) stored.key = Buffer.from(opened).toString()
    }
  }
  const input: ReadInput = {
    kind: 'key-pair',
    ...stored,
    ...given,
    ...(before && { storedChain: before.chain }),
    ...(passphrase === undefined ? {} : { passphrase }),
    nowEpochMs: Date.now(),
  }
  return importCertificate(input)
}

type Ocsp =
  | { readonly ok: true; readonly response: Uint8Array; readonly warning?: Message }
  | { readonly ok: false; readonly faults: readonly Fault[] }

/** The response to staple: a new one must match this certificate; a stored one stays only with its own certificate. */
async function ocspOf(
  { ocspResponse }: Body,
  chain: string,
  before: Extract<StoredCertificate, { kind: 'key-pair' }> | undefined,
): Promise<Ocsp> {
  if (ocspResponse === undefined)
    return { ok: true, response: before?.chain === chain ? before.ocspResponse : new Uint8Array() }
  if (!/^[A-Za-z0-9+/\s]*={0,2}\s*$/.test(ocspResponse)) return fault('/ocspResponse', apiMessages.notBase64())
  const response = new Uint8Array(Buffer.from(ocspResponse, 'base64'))
  if (response.length === 0) return { ok: true, response }
  const { checkOcspResponse } = await importOcspMessages()
  const check = checkOcspResponse(response, certificatesOf(chain), Date.now())
  // A refusal would leave the good response stapled.
  if (!check.ok && check.revoked !== undefined && before?.chain === chain && before.ocspResponse.length > 0) {
    const warning = apiMessages.revoked()
    return { ok: true, response: new Uint8Array(), warning }
  }
  return check.ok ? { ok: true, response } : fault('/ocspResponse', messageAt(check, 'message'))
}

function fault(field: string, message: Message | string): { readonly ok: false; readonly faults: readonly Fault[] } {
  return { ok: false, faults: [fieldProblem(field, message)] }
}

export function faulty(reply: FastifyReply, faults: readonly Fault[]): FastifyReply {
  const cause = faults[0] === undefined ? '' : problemText(faults[0], apiMessages.theBody())
  return problem(reply, 'invalid-certificate', apiMessages.unchanged({ cause }), { problems: [...faults] })
}

function missing(reply: FastifyReply, name: string): FastifyReply {
  return problem(reply, 'not-found', apiMessages.noObject({ kind: apiMessages.kindCertificate(), name }))
}

export const versionHeaders = {
  type: 'object',
  properties: {
    'if-match': {
      type: 'string',
      description: 'The ETag of the certificate that you have read, such as "12". Optional.',
    },
    'if-none-match': {
      type: 'string',
      description: '`*`: only if there is no certificate of this name yet. Optional.',
    },
  },
}

/** If-Match and If-None-Match (RFC 9110 §13.1); both may be left out, so that a renewal by a script is one request. */
function expectation(
  request: FastifyRequest,
  reply: FastifyReply,
  known: StoredCertificate | undefined,
): { readonly ok: true; readonly expect: { readonly expect?: number } } | { readonly ok: false } {
  const { 'if-match': match, 'if-none-match': noneMatch } = request.headers
  const current = known?.index ?? 0
  if (noneMatch !== undefined) {
    if (noneMatch.trim() !== '*' || match !== undefined) {
      problem(reply, 'invalid-if-match', apiMessages.ifNoneMatchInvalid())
      return { ok: false }
    }
    if (known === undefined) return { ok: true, expect: { expect: 0 } }
    problem(reply, 'certificate-changed', apiMessages.certificateExists({ name: known.name }))
    return { ok: false }
  }
  if (match === undefined) return { ok: true, expect: {} }
  const version = /^\s*"(0|[1-9]\d{0,14})"\s*$/.exec(match)?.[1]
  if (version === undefined) {
    problem(reply, 'invalid-if-match', apiMessages.certificateIfMatchInvalid())
    return { ok: false }
  }
  if (Number(version) === current) return { ok: true, expect: { expect: current } }
  problem(
    reply,
    'certificate-changed',
    known === undefined
      ? apiMessages.certificateGone({ version })
      : apiMessages.certificateChanged({ version, current }),
  )
  return { ok: false }
}

/** For the audit log. */
function summaryOf(content: CertificateContent): Message {
  const { certificates, notAfterEpochMs } = describe({ ...content, index: 0, atEpochMs: 0 })
  const subjects = certificates
    .slice(0, content.kind === 'key-pair' ? 1 : 5)
    .map(({ subject, fingerprint }) => `${subject}, SHA-256 ${fingerprint}`)
  return lines([...subjects, auditMessages.until({ day: new Date(notAfterEpochMs).toISOString().slice(0, 10) })])
}

/** The fields that name each certificate: in the document, and the identity provider's `/provider/authority`. */
function usersOf({
  active,
  provider,
}: Pick<ClusterState, 'active' | 'provider'>): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>()
  for (const { field, name } of [...certificateUses(active.expansion), ...providerUses(provider)])
    users.getOrInsert(name, []).push(field)
  return users
}

function providerUses(provider: ClusterState['provider']): { name: string; field: string }[] {
  const name = settingsOf(provider)?.authority ?? ''
  return name === '' ? [] : [{ name, field: '/provider/authority' }]
}

/**
 * The administrator-only field that trusts this CA, if replacing the CA needs an administrator's session. Whoever
 * replaces it can impersonate the server.
 */
function trustingField(name: string, state: Pick<ClusterState, 'document' | 'provider'>): string | undefined {
  const use = certificateNamesOf(state.document).find(
    ({ name: used, kind, administratorOnly: rule }) =>
      used === name && kind === 'authority' && rule !== undefined && rule.tokensMayReplaceCas !== true,
  )
  return use?.field ?? (settingsOf(state.provider)?.authority === name ? '/provider/authority' : undefined)
}

/** Whether the caller may replace the certificate. False: the error response has been sent. */
export function mayReplace(request: FastifyRequest, reply: FastifyReply, name: string, context: NodeContext): boolean {
  if (isManagedCertificate(name)) {
    faulty(reply, [fieldProblem('', changesMessages.certificateReadOnly({ name }))])
    return false
  }
  const field = trustingField(name, context.state())
  const principal = identityOfRequest(request)
  const dependent = administratorCertificates(context.state().active.expanded).get(name)
  if (field === undefined && dependent !== undefined && !hasRole(principal, 'administrator')) {
    const cause = apiMessages.administratorReference({ name, field: dependent })
    problem(reply, 'forbidden', apiMessages.unchanged({ cause }))
    return false
  }
  if (field === undefined || (hasRole(principal, 'administrator') && principal.token === undefined)) return true
  problem(reply, 'forbidden', apiMessages.authorityForbidden({ field, name }))
  return false
}

function versionOf(stored: StoredCertificate): CertificateVersion {
  const { certificates, ...validity } = describe(stored)
  return {
    version: stored.index,
    updatedEpochMs: stored.atEpochMs,
    state: expiryOf(validity, Date.now()),
    notAfterEpochMs: validity.notAfterEpochMs,
    certificates,
  }
}

export function viewOf(stored: StoredCertificate, users: ReadonlyMap<string, readonly string[]>): CertificateViewType {
  const { revocationLists, revocationsNextUpdateEpochMs, ocsp } = describe(stored)
  return {
    name: stored.name,
    kind: stored.kind,
    ...versionOf(stored),
    revocationLists,
    revocationsNextUpdateEpochMs: revocationsNextUpdateEpochMs ?? null,
    ocspFetch: stored.kind === 'key-pair' && stored.ocspFetch,
    ocsp:
      ocsp === undefined
        ? null
        : { thisUpdateEpochMs: ocsp.thisUpdateEpochMs, nextUpdateEpochMs: ocsp.nextUpdateEpochMs ?? null },
    usedBy: users.get(stored.name) ?? [],
  }
}
