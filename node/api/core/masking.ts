/** Hides the configuration's credentials from viewers. JSON responses need nothing more than `addMasking`. */
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { parseJson } from '../../base/json/parse.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import { maskedDocument, maskedValue } from '../../config/schema/credentials.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { Fields } from '../../config/values/fields.ts'
import { withOpenedConditions } from '../../traffic/certificates/listener-secrets.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import type { Revision } from '../../config/revision/revision.ts'

export const isViewer = ({ identity }: FastifyRequest): boolean => identity !== null && !hasRole(identity, 'operator')

/** The document as the caller may read it. A route needs this before it turns a document into text. */
export const visibleTo = (request: FastifyRequest, document: ConfigurationDocument): ConfigurationDocument =>
  isViewer(request) ? maskedDocument(document) : document

/** Maps a revision's hash to the one that the caller gets. A plain hash would let a viewer test guesses offline. */
export function hashesFor(request: FastifyRequest, directory: string): (hash: string) => string {
  if (!isViewer(request)) return (hash) => hash
  const sealer = sealerOf(directory)
  return (hash) => sealer?.digest(hash) ?? ''
}

/** Opens sealed conditions only for administrators, because a test's result would confirm a guess. */
export function testableBy(
  { identity }: FastifyRequest,
  document: ConfigurationDocument,
  directory: string,
): ConfigurationDocument {
  const mayOpen = identity !== null && hasRole(identity, 'administrator')
  return withOpenedConditions(document, mayOpen ? sealerOf(directory) : undefined)
}

export function addMasking(app: FastifyInstance): void {
  app.addHook('preSerialization', (request, _reply, payload, done) =>
    done(null, isViewer(request) ? maskedValue(payload, '', maskedChange) : payload),
  )
}

/** A `Change` has its old and new values as JSON text. */
function maskedChange(object: Fields): Fields {
  const { path } = object
  if (typeof path !== 'string') return object
  let result = object
  for (const side of ['before', 'after']) {
    const text = object[side]
    const value = typeof text === 'string' ? parseJson(text) : undefined
    const shown = maskedValue(value, path.split('/').at(-1)!)
    if (shown !== value) result = { ...result, [side]: JSON.stringify(shown) }
  }
  return result
}

/** `visibleTo` for a revision. */
export const visibleRevision = (request: FastifyRequest, revision: Revision): Revision =>
  revision.next(visibleTo(request, revision.stored))
