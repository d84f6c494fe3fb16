/** Uploaded files. Operators may change them, unless their kind is for administrators. */
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { filesMessages } from '../../../messages/en/files.ts'
import { causeOf, MessageError, type Message } from '../../../messages/message.ts'
import { fileReferences, unknownFiles } from '../../services/files/references.ts'
import { inspect, unpack } from '../../services/files/unpack.ts'
import type { Outcome } from '../../state/types.ts'
import { chunksOf, type PackedFile } from '../../state/uploads/uploads.ts'
import { fileLimits, sizeOf, type StoredFile } from '../../state/files.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { fieldProblem } from '../../api/contract/coded.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { NameParameter } from '../../api/contract/schemas/common.ts'
import { fileHazards } from '../../changes/uploads/hazards.ts'
import * as fileKinds from '../file-kinds.ts'
import { FilesView, type FileView, RollbackBody, RollbackQuery, UploadQuery, UploadResult } from './api-schemas.ts'
import { submitAsCaller } from '../../api/core/change.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { withUploads } from '../../api/core/uploads.ts'
import { acceptedEffects } from '../../api/core/hard-effects.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import { createOnlyHeaders, createOnlyOf, refusesExisting } from '../../api/core/create-only.ts'

const formats = Object.values(fileKinds).map(({ description }) => description)

interface Named {
  Params: Static<typeof NameParameter>
  Querystring: Static<typeof UploadQuery>
}

export function fileRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'files')
  app.addContentTypeParser('application/octet-stream', { parseAs: 'buffer' }, (_request, body, done) =>
    done(null, body),
  )
  /** An upload holds the file in memory several times. */
  let busy = false

  routes.get(
    '/files',
    {
      access: 'viewer',
      summary: 'List the uploaded databases, rule sets and static sites',
      response: { 200: FilesView },
    },
    (): FilesView => {
      const { files, fileBytes, storedBytes } = fileLimits
      const views = context.state().files.list.map((file) => viewOf(file, context))
      return { files: views, limits: { files, fileBytes, storedBytes } }
    },
  )

  routes.put(
    '/files/:name',
    {
      access: 'operator',
      needsQuorum: true,
      takesLong: true,
      bodyLimit: fileLimits.fileBytes,
      summary: 'Add or replace a database, a rule set or a static site',
      description: `The body is the file, as application/octet-stream: ${formats.join(', or ')}. A database is checked by its metadata and a sample of its records. A replacement must have the data that the configuration needs, and is refused if it harms clients or opens a guard. One previous version is kept. An interrupted upload is removed after about a minute. Witnesses store the files too.`,
      params: NameParameter,
      querystring: UploadQuery,
      headers: createOnlyHeaders,
      response: { 200: UploadResult, 201: UploadResult },
    },
    async (request, reply) => {
      if (busy) return problem(reply, 'overloaded', unchanged(filesMessages.busy()), { retryAfterMs: 2000 })
      busy = true
      try {
        return await put(request, reply, context)
      } catch (error) {
        if (!(error instanceof MessageError)) throw error
        return invalidFile(reply, causeOf(error))
      } finally {
        busy = false
      }
    },
  )

  routes.post(
    '/files/:name/rollback',
    {
      access: 'operator',
      needsQuorum: true,
      takesLong: true,
      summary: 'Roll a file back to its previous version',
      description: 'Swaps the two versions on every node, with the checks of an upload.',
      params: NameParameter,
      querystring: RollbackQuery,
      body: RollbackBody,
      response: { 200: UploadResult },
    },
    async (request, reply) => {
      const { name } = request.params
      const { files } = context.state()
      const [known, previous] = [files.get(name), files.replaced(name)]
      if (known === undefined) return problem(reply, 'not-found', filesMessages.noFile({ name }))
      const forbidden = refusalOf(request, known.kind)
      if (forbidden !== undefined) return problem(reply, 'forbidden', forbidden)
      const { sha256 } = request.body
      if (known.sha256 === sha256) return viewOf(known, context)
      if (previous === undefined) return problem(reply, 'not-found', filesMessages.noEarlierVersion({ name }))
      if (previous.sha256 !== sha256) return problem(reply, 'not-found', filesMessages.versionGone({ name }))
      return store(reply, previous, context, () =>
        submitAsCaller(reply, context, { kind: 'file-rollback', name, sha256 }),
      )
    },
  )

  routes.delete(
    '/files/:name',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Remove a file',
      description: 'Refused while the configuration names it. Only administrators may remove a rule set.',
      params: NameParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const { name } = request.params
      const known = context.state().files.get(name)
      if (known === undefined) return problem(reply, 'not-found', filesMessages.noFile({ name }))
      const forbidden = refusalOf(request, known.kind)
      if (forbidden !== undefined) return problem(reply, 'forbidden', forbidden)
      const { usedBy } = viewOf(known, context)
      if (usedBy.length > 0) {
        return problem(reply, 'in-use', filesMessages.inUse({ name, field: usedBy[0]! }), {
          problems: usedBy.slice(0, 100).map((field) => fieldProblem(field, apiMessages.refersTo({ name }))),
        })
      }
      const outcome = await submitAsCaller(reply, context, { kind: 'file-remove', name })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

/** Throws `MessageError` if the content is not valid. */
async function put(request: FastifyRequest<Named>, reply: FastifyReply, context: NodeContext): Promise<FastifyReply> {
  const { name } = request.params
  if (!Buffer.isBuffer(request.body)) {
    return invalidField(reply, filesMessages.expectedBody(), '/headers/content-type', apiMessages.mustBeOctetStream())
  }
  const previous = context.state().files.get(name)
  const readPrevious =
    previous?.kind === 'static-site' ? () => promisify(gunzip)(Buffer.concat(previous.chunks)) : undefined
  const content = await unpack(request.body, { encoding: request.query.encoding, readPrevious, skipsNotes: true })
  const forbidden = refusalOf(request, content.kind.name)
  if (forbidden !== undefined) return problem(reply, 'forbidden', forbidden)
  const description = await inspect(name, content)
  const file = { ...description, chunks: chunksOf(await promisify(gzip)(content.bytes)) }
  await context.readBarrier()
  const known = context.state().files.get(name)
  if (refusesExisting(reply, name, known !== undefined)) return reply
  // A scheduled download often brings the same file again.
  if (known?.sha256 === file.sha256) return reply.send(viewOf(known, context))
  return store(reply, file, context, () =>
    withUploads(reply, context, [file], ([upload]) =>
      submitAsCaller(reply, context, { kind: 'file-put', ...upload!, ...createOnlyOf(reply) }),
    ),
  )
}

/** Checks a file against the store and the configuration, and commits it unless a hard effect refuses it. */
async function store(
  reply: FastifyReply,
  file: PackedFile,
  context: NodeContext,
  commit: () => Promise<Outcome | undefined>,
): Promise<FastifyReply> {
  const { name } = file
  const { files, active } = context.state()
  const known = files.get(name)
  const refusal = files.refusal([file])
  if (refusal !== undefined) return invalidFile(reply, refusal)
  const users = fileReferences(active).filter((reference) => reference.name === name)
  const broken = unknownFiles(active, [file]).filter(({ field }) => users.some((user) => user.field === field))
  if (broken.length > 0)
    return problem(reply, 'in-use', filesMessages.lacksContents({ field: broken[0]!.field }), { problems: broken })
  const effects = acceptedEffects(reply, await fileHazards(active, known, file))
  if (effects === undefined) return reply
  if ((await commit()) === undefined) return reply
  const stored = context.state().files.get(name) ?? { ...file, atEpochMs: Date.now() }
  return reply
    .code(known === undefined ? 201 : 200)
    .send({ ...viewOf(stored, context), ...(effects.length > 0 && { effects }) })
}

const unchanged = (cause: Message | string): Message => apiMessages.unchanged({ cause })

function invalidFile(reply: FastifyReply, cause: Message | string): FastifyReply {
  return problem(reply, 'invalid-file', unchanged(cause))
}

/** Why the caller may not change a file of this kind; undefined: they may. */
function refusalOf(request: FastifyRequest, kind: StoredFile['kind']): Message | undefined {
  if (hasRole(identityOfRequest(request), 'administrator')) return undefined
  return Object.values(fileKinds).find(({ name }) => name === kind)!.forbidden
}

function viewOf({ chunks, atEpochMs, builtEpochMs, ...file }: StoredFile, context: NodeContext): FileView {
  const references = fileReferences(context.state().active).filter(({ name }) => name === file.name)
  const replaced = context.state().files.replaced(file.name)
  return {
    ...file,
    ...(replaced && { replaced: { sha256: replaced.sha256, updatedEpochMs: replaced.atEpochMs } }),
    storedBytes: sizeOf(chunks),
    builtEpochMs: builtEpochMs || null,
    updatedEpochMs: atEpochMs,
    usedBy: [...new Set(references.map(({ field }) => field))],
  }
}
