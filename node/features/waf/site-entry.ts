/** Stores exclusions in the entries of sites, whose routes exist only in the expanded document. Pure. */
import { isDeepStrictEqual } from 'node:util'
import type { Expansion } from '../../config/expansion/expand.ts'
import { withExpandedEdits } from '../../config/expansion/write-back.ts'
import type { ConfigurationDocument, ExpandedDocument, Problem } from '../../config/schema/document.ts'
import type { WafExclusion } from './schema.ts'

export const added = (list: readonly WafExclusion[] = [], exclusion: WafExclusion): WafExclusion[] =>
  list.some((one) => isDeepStrictEqual({ ...one }, { ...exclusion })) ? [...list] : [...list, { ...exclusion }]

/** The site gets no copy of its listener's `waf`, which would miss later changes. */
export function withSiteExclusions(
  stored: ConfigurationDocument,
  name: string,
  exclusions: readonly WafExclusion[],
): ConfigurationDocument {
  const sites = stored.sites!.map((site) =>
    site.name === name ? { ...site, wafExclusions: exclusions.reduce(added, site.wafExclusions ?? []) } : site,
  )
  return { ...stored, sites }
}

/** The stored form of an edit of the expanded document. */
export function storedEdit(expansion: Expansion, edited: ExpandedDocument | Problem): ConfigurationDocument | Problem {
  if ('field' in edited) return edited
  const result = withExpandedEdits(expansion, edited)
  return result.ok ? result.document : result.problems[0]!
}
