/** Reads the stored text of a document. It checks no rule across fields: the node that proposed it has done that. */
import { coded, causeOf } from '../../messages/message.ts'
import type { Steps } from '../base/slices/steps.ts'
import { parseSharing } from './parts.ts'
import { cacheMapText } from './schema/canonical.ts'
import { ProblemList } from './schema/complete.ts'
import type { ConfigurationDocument } from './schema/document.ts'
import { completeSteps, type ValidationResult } from './validate.ts'
import { frozen } from './values/frozen.ts'
import { migrate } from './format/migrate.ts'
import type { Revision } from './revision/revision.ts'

/** Gives a frozen document in today's form, which shares its parts with `known`. Never throws. */
export function* readStored(text: string, known?: ConfigurationDocument): Steps<ValidationResult> {
  let value: unknown
  try {
    value = migrate(known === undefined ? JSON.parse(text) : yield* parseSharing(text, known))
  } catch (error) {
    return { ok: false, problems: [{ field: '', ...coded('message', causeOf(error)) }] }
  }
  yield
  const out = new ProblemList()
  const document = yield* completeSteps(value, known, out)
  if (out.problems.length > 0) return { ok: false, problems: out.problems }
  frozen(document)
  return { ok: true, document }
}

/** The same for a document that is to be served. It also prepares what would otherwise be computed in one turn. */
export function* loadSteps(text: string, known: Revision): Steps<ValidationResult> {
  const result = yield* readStored(text, known.stored)
  if (!result.ok) return result
  yield* known.next(result.document).expand()
  for (const map of result.document.maps ?? []) yield* cacheMapText(map)
  return result
}
