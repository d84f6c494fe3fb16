/** Rules of compression. */
import { compressionMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'

export const compressionRules: FeatureRules = { check: checkCompression }

function checkCompression(document: ExpandedDocument, out: ProblemList): void {
  for (const { settings, field } of usesOf(document, 'compression')) {
    for (const list of ['encodings', 'types'] as const)
      if (settings[list].length === 0) out.add(`${field}/${list}`, compressionMessages.emptyList())
    for (const [i, encoding] of settings.encodings.entries())
      if (settings.encodings.indexOf(encoding) < i)
        out.add(`${field}/encodings/${i}`, compressionMessages.encodingTwice({ encoding }))
  }
}
