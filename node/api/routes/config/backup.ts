/** Backs up the replicated state to an encrypted file, and restores it into any cluster (`node/operations/backup`). */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { restoreMessages } from '../../../../messages/en/restore.ts'
import { causeOf, type Message, messageAt, coded } from '../../../../messages/message.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { type BackupContent, readContent } from '../../../operations/backup/content.ts'
import { type BackupHeader, openBackup } from '../../../operations/backup/envelope.ts'
import { fileSuffix, makeBackup } from '../../../operations/backup/make.ts'
import { planRestore, type RestorePlan } from '../../../operations/backup/plan.ts'
import { withoutRemoved } from './restore-removals.ts'
import { firstUserOf } from '../../../operations/backup/users.ts'
import { batchesOf, capacityRefusal } from '../../../operations/backup/batches.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { validityOf } from '../../../traffic/certificates/describe.ts'
import { type Sealer, sealerOf } from '../../../traffic/certificates/seal.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { withKeptLists } from '../../../traffic/certificates/kept-lists.ts'
import { migrate } from '../../../config/format/migrate.ts'
import { checkSteps } from '../../../config/validate.ts'
import { FormatError } from '../../../state/codec/msgpack.ts'
import { precondition, commitAsCaller, replacingCallerOf } from '../../core/change.ts'
import { withUploads } from '../../core/uploads.ts'
import { changeHeaders, invalid, refuseChange } from './config.ts'
import type { Stores } from '../../../changes/validation.ts'
import { actorOf } from '../../auth/guard.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { BackupBody, RestoreBody, RestoreQuery, RestoreView } from '../../contract/schemas/backup.ts'
import type { RestoreView as RestoreViewType } from '../../contract/types.ts'
import { planAdditions } from './restore-additions.ts'
import { checkChange, planChange, type ChangePlan } from '../../../changes/plan.ts'
import { planMode } from './activation.ts'

/** Room for the largest document, all compressed certificates and all uploaded files, in base64. */
const maxRestoreBytes = 96 * 1024 * 1024

export function backupRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'backup')
  const { context, log } = options
  /** One backup or restore at a time, because each briefly takes 64 MiB. */
  let busy = false

  async function alone(reply: FastifyReply, work: () => Promise<FastifyReply>): Promise<FastifyReply> {
    if (busy) return problem(reply, 'overloaded', apiMessages.backupBusy(), { retryAfterMs: 2000 })
    busy = true
    try {
      return await work()
    } finally {
      busy = false
    }
  }

  routes.post(
    '/backup',
    {
      access: 'administrator',
      summary: 'Download an encrypted backup',
      description:
        'The configuration with its passwords, certificates with their private keys, uploaded files, users, scheduled changes, manual bans, ACME accounts and system settings. Without the passphrase nobody can read it, and nobody can recover it. `X-Haechi-Left-Out` names what could not be read.',
      body: BackupBody,
      response: { 200: { type: 'string', format: 'binary', description: 'application/octet-stream' } },
    },
    (request, reply) =>
      alone(reply, async () => {
        // Include every committed change. Without a quorum, use this node's state.
        await context.readBarrier()
        const live = await Promise.all(context.services.call('recordsToBackUp'))
        const state = context.state()
        const sealer = sealerOf(context.directory)
        const { current } = state
        if (sealer === undefined || current === undefined)
          return problem(reply, 'not-ready', apiMessages.backupNotReady(), { retryAfterMs: 1000 })
        const source = { state, sealer, directory: context.directory, version: context.version, live }
        const { file, atEpochMs, unreadable, detail } = await makeBackup(source, request.body.passphrase)
        // Audit before sending. Without a quorum the backup is still made, because it is needed most then.
        const recorded = await context.submit({
          kind: 'audit',
          actor: actorOf(request, context),
          action: 'backup.make',
          ...coded('detail', detail),
        })
        const { name, from } = actorOf(request, context)
        log('info', 'backup.make', { user: name, from, detail: detail.text, recorded: recorded.ok })
        if (unreadable.length > 0) void reply.header('x-haechi-left-out', unreadable.join(', ').slice(0, 1000))
        return reply
          .type('application/octet-stream')
          .header('content-disposition', `attachment; filename="${fileName(state.clusterId, atEpochMs)}"`)
          .send(file)
      }),
  )

  routes.post(
    '/restore',
    {
      // A backup can add administrators and an identity provider, which would bypass a token's topic limits.
      access: 'administrator',
      needsQuorum: true,
      byToken: false,
      takesLong: true,
      bodyLimit: maxRestoreBytes,
      summary: 'Restore a backup as one change',
      description:
        '`dryRun` only reports the changes. The configuration becomes a new revision, which a rollback undoes. Removed objects stay removed, unless `undelete` names them or the configuration needs them. Existing files and users are kept. So are existing certificates, unless `replaceCertificates` is set. In a new cluster, `admin` gets its second factor back, and its password if it still has the one-time password. The audit log records the user and the backup. If-Match is required, except for a dry run.',
      querystring: RestoreQuery,
      headers: {
        type: 'object',
        properties: {
          'if-match': changeHeaders.properties['if-match'],
          'haechi-base-revision': changeHeaders.properties['haechi-base-revision'],
        },
      },
      body: RestoreBody,
      response: { 200: RestoreView },
    },
    (request, reply) => alone(reply, () => restore(request, reply, options)),
  )
}

/** A file name that identifies the cluster and sorts by time. */
function fileName(clusterId: string, atEpochMs: number): string {
  return `haechi-${clusterId.slice(0, 8)}-${fileSuffix(atEpochMs)}`
}

type RestoreRequest = FastifyRequest<{ Body: Static<typeof RestoreBody>; Querystring: Static<typeof RestoreQuery> }>

async function restore(request: RestoreRequest, reply: FastifyReply, { context }: RouteOptions): Promise<FastifyReply> {
  const {
    passphrase,
    replaceCertificates = false,
    users = true,
    undelete = [],
    passive = false,
    comment = '',
  } = request.body
  const { dryRun = false } = request.query
  const state = context.state()
  const expected = dryRun ? state.revision : await precondition(request, reply, context)
  if (expected === undefined) return reply
  const sealer = sealerOf(context.directory)
  if (sealer === undefined) return problem(reply, 'not-ready', apiMessages.noClusterKey())
  const read = await readBackup(request.body.backup, passphrase, sealer, state.level, reply)
  if (read === undefined) return reply
  const { header } = read
  const saved = users ? read.content : { ...read.content, users: [], grants: [], provider: null }
  const stored = await inSlices(checkSteps(migrate(saved.document), state.active))
  if (!stored.ok) return invalid(reply, stored.problems)
  const backup = { header, content: saved, document: stored.document }
  const { content, removed, hazards, unknownAt } = withoutRemoved(backup, state, undelete)
  if (unknownAt >= 0) {
    const cause = restoreMessages.notInBackup({ name: undelete[unknownAt]! })
    return invalidField(reply, apiMessages.unchanged({ cause }), `/undelete/${unknownAt}`, cause)
  }
  const firstUser = firstUserOf(content, state, sealer)
  const savedCertificates = await inSlices(
    mapSteps(content.certificates, (one) => withKeptLists(one, state.certificate(one.name), { keepsNewer: true })),
  )
  const plan = planRestore(savedCertificates, content.users, state, replaceCertificates, firstUser)
  const brought = plan.certificates.filter(({ action }) => action === 'added' || action === 'replaced')
  const newFiles = content.files.filter(({ name }) => state.files.get(name) === undefined)
  const noRoom = state.files.refusal(newFiles)
  if (noRoom !== undefined) return problem(reply, 'invalid-backup', apiMessages.unchanged({ cause: noRoom }))
  const certificates = brought.map(({ certificate, expect }) => ({ ...certificate, expect }))
  const overflow = capacityRefusal(state.certificates, certificates, state.level)
  if (overflow !== undefined) return problem(reply, 'invalid-document', apiMessages.unchanged({ cause: overflow }))
  const broughtByName = new Map(
    brought.map(({ certificate }) => [certificate.name, { ...certificate, index: 0, atEpochMs: 0 }]),
  )
  const stores: Stores = {
    certificate: (name) => broughtByName.get(name) ?? state.certificate(name),
    files: { list: [...state.files.list, ...newFiles] },
  }
  const caller = { ...replacingCallerOf(request), revision: expected }
  const isEmpty = state.active.expanded.listeners.length + state.document.vips.length === 0
  const isRecovery = isEmpty && header.clusterId !== state.clusterId && hazards.length === 0
  const change = await planChange(context, {
    ...caller,
    source: 'backup',
    document: stored.document,
    stores,
    hazards,
    returnsEarlier: !isRecovery,
    isRecovery,
  })
  if (!('next' in change)) return refuseChange(reply, context, expected, change)
  const document = change.next.stored
  const { refusal, ...planned } = await planMode(
    { clusterId: header.clusterId, document, wantsPassive: passive },
    context,
  )
  if (refusal !== undefined) return problem(reply, ...refusal)
  const files = content.files.map(({ name, sha256 }) => {
    const known = state.files.get(name)
    return { name, action: known === undefined ? 'added' : known.sha256 === sha256 ? 'same' : 'kept' } as const
  })
  const additions = await planAdditions({
    header,
    content,
    removed,
    plan,
    document,
    state,
    sealer,
    directory: context.directory,
    ...planned,
  })
  const view = {
    ...(await viewOf(header, change, plan)),
    ...(files.length > 0 && { files }),
    provider: null,
    ...additions.view,
  }
  if (dryRun || view.changes.length + brought.length + newFiles.length + Object.keys(additions.fields).length === 0)
    return reply.send({ ...view, revision: expected, applied: false } satisfies RestoreViewType)
  const summary = auditMessages.backupRestored({
    id: header.clusterId.slice(0, 8),
    revision: header.revision,
    time: new Date(header.atEpochMs).toISOString(),
  })
  const common = { comment, ...coded('summary', summary) } as const
  const batches = batchesOf(certificates, Buffer.byteLength(JSON.stringify([document, additions.fields])))
  for (const batch of batches) {
    const unchanged = checkChange(context, { ...caller, source: 'stored', document: change.active.stored })
    if (!('next' in unchanged)) return refuseChange(reply, context, expected, unchanged)
    const only = { certificates: batch, users: [], secondFactors: [], provider: null }
    const added = await commitAsCaller(reply, context, unchanged, { kind: 'restore', ...common, ...only })
    if (added === undefined) return reply
  }
  const outcome = await withUploads(reply, context, newFiles, (uploads) =>
    commitAsCaller(reply, context, change, {
      kind: 'restore',
      ...common,
      ...(uploads.length === 0 ? {} : { files: uploads }),
      certificates: batches.length === 0 ? certificates : [],
      users: [],
      secondFactors: [],
      provider: null,
      ...additions.fields,
      // The cluster may have been activated since the plan was made.
      ...(planned.mode?.passive === true && { passive: true }),
      ...(firstUser !== undefined && { firstUser }),
    }),
  )
  if (outcome === undefined) return reply
  return reply
    .header('etag', `"${outcome.revision}"`)
    .send({ ...view, revision: outcome.revision, applied: true } satisfies RestoreViewType)
}

/** Decrypts and checks a backup. Undefined if an error response with the specific cause was sent. */
async function readBackup(
  text: string,
  passphrase: string,
  sealer: Sealer,
  level: number,
  reply: FastifyReply,
): Promise<{ readonly header: BackupHeader; readonly content: BackupContent } | undefined> {
  const refuse = (
    field: string,
    message: Message | string,
    code: 'invalid-backup' | 'wrong-passphrase' = 'invalid-backup',
  ): undefined => {
    problem(reply, code, apiMessages.unchanged({ cause: message }), { problems: [fieldProblem(field, message)] })
    return undefined
  }
  const opened = await openBackup(Buffer.from(text, 'base64'), passphrase)
  if (!opened.ok)
    return opened.code === 'wrong-passphrase'
      ? refuse('/passphrase', messageAt(opened, 'detail'), 'wrong-passphrase')
      : refuse('/backup', messageAt(opened, 'detail'))
  const { header } = opened
  if (header.level > level) {
    return refuse('/backup', apiMessages.backupTooNew({ version: header.madeBy, needed: header.level, level }))
  }
  try {
    return { header, content: await readContent(opened.content, sealer) }
  } catch (error) {
    if (!(error instanceof FormatError)) throw error
    return refuse('/backup', apiMessages.backupUnreadable({ cause: causeOf(error), version: header.madeBy }))
  }
}

async function viewOf(
  header: BackupHeader,
  { changes, effects }: ChangePlan,
  plan: RestorePlan,
): Promise<Omit<RestoreViewType, 'provider' | 'revision' | 'applied'>> {
  const { madeBy, clusterId, revision, atEpochMs } = header
  return {
    backup: { madeBy, clusterId, revision, atEpochMs },
    changes,
    ...(effects.length > 0 && { effects }),
    certificates: await inSlices(
      mapSteps(plan.certificates, ({ certificate, action }) => ({
        name: certificate.name,
        kind: certificate.kind,
        action,
        notAfterEpochMs: validityOf({ ...certificate, index: 0, atEpochMs: 0 }).notAfterEpochMs,
      })),
    ),
    users: plan.users.map(({ user, action }) => ({ name: user.name, role: user.role, action })),
  }
}
