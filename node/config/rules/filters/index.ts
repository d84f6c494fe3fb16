/** The rules of all edge filters. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'
import { checkAbuse } from './abuse.ts'
import { checkAuth } from './auth.ts'
import { checkCache } from './cache.ts'
import { checkCompression } from './compression.ts'
import { checkGeo } from './geo.ts'
import { checkWaf } from './waf.ts'

export function checkFilters(document: ConfigurationDocument, out: ProblemList): void {
  checkCache(document, out)
  checkCompression(document, out)
  checkAuth(document, out)
  checkWaf(document, out)
  checkGeo(document, out)
  checkAbuse(document, out)
}
