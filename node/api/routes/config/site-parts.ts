/** Stores the replacement of an object that a site's entry has a share in: its pool, its listener, or its policy. */
import { inSlices } from '../../../base/slices/slices.ts'
import { asDeclared } from '../../../config/expansion/expand.ts'
import { inStored, originOf, storedPointer } from '../../../config/expansion/origins.ts'
import { routingFieldNames } from '../../../config/expansion/shapes.ts'
import { withExpandedEdits } from '../../../config/expansion/write-back.ts'
import { listAt } from '../../../config/operational/paths.ts'
import { inputSteps } from '../../../config/typed.ts'
import type { ValidationResult } from '../../../config/validate.ts'
import { isFields, type Fields } from '../../../config/values/fields.ts'
import { readDocument } from '../../core/document.ts'
import type { Revision } from '../../../config/revision/revision.ts'

const itemsOf = (list: unknown): Fields[] => (Array.isArray(list) ? list.filter(isFields) : [])

/** Whether a body stands for an object of the expanded document that the stored one does not have in this form. */
export function isExpandedPart({ stored, expansion }: Revision, list: string, body: Fields): boolean {
  const old = listAt(expansion.document, [list]).find(({ name }) => name === body['name'])
  if (old === undefined || listAt(stored, [list]).includes(old)) return false
  if (list === 'sites')
    return ![body, ...itemsOf(body['paths'])].some((owner) => routingFieldNames.some((field) => field in owner))
  // A declared pool is read and replaced as it is stored, without the defaults that it has from a site.
  if (list === 'pools') return originOf(expansion, old) !== undefined
  const derived = new Set(
    itemsOf(old['routes']).flatMap((route) => (originOf(expansion, route) ? [route['name']] : [])),
  )
  return itemsOf(body['routes']).some(({ name }) => derived.has(name))
}

/** The document of `base` with a body that has passed `isExpandedPart`. Otherwise as `readDocument`. */
export async function readExpandedPart(
  base: Revision,
  list: string,
  body: Fields,
  active: Revision,
): Promise<ValidationResult> {
  const indexIn = ({ expanded }: Revision): number =>
    listAt(expanded, [list]).findIndex(({ name }) => name === body['name'])
  const inWhole = (pointer: string, at: number): string => pointer.replace(/^\/\w+\/0/, `/${list}/${at}`)
  const [{ expanded, expansion }, at] = [base, indexIn(base)]
  const known = base.next(asDeclared(expanded))
  const read = await inSlices(inputSteps({ [list]: [body] }, { known, isFragment: true }))
  if (!read.ok)
    return {
      ok: false,
      problems: inStored(
        expansion,
        read.problems.map((one) => ({ ...one, field: inWhole(one.field, at) })),
      ),
    }
  const [part] = listAt(read.document, [list])
  const written = withExpandedEdits(expansion, { ...expanded, [list]: listAt(expanded, [list]).with(at, part!) })
  const result = written.ok ? await readDocument(written.document, active) : written
  if (!result.ok) return result
  const { document } = result
  const next = active.next(document)
  const index = indexIn(next)
  const explicit = read.explicit?.map((path) => storedPointer(next.expansion, inWhole(`/${path}`, index)).slice(1))
  return { ok: true, document, ...(explicit && { explicit }) }
}
