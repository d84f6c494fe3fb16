/** The timing fields of a health check that need command level 8. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { given, type Draft, type Part, type Source } from './draft.ts'

/** The check without the fields that the cluster would refuse, which are reported. */
export function checkAtLevel(check: Part, source: Source, draft: Draft): Part {
  if ((draft.level ?? 8) >= 8) return given(check)
  const { connectTimeout, fastInterval, ...older } = check
  for (const field of Object.keys(given({ connectTimeout, fastInterval })))
    draft.note('differs', source, importsMessages.checkNeedsUpgrade({ field }))
  return given(older)
}
