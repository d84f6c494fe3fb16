/** Rules of cache. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkCache(_document: ConfigurationDocument, _out: ProblemList): void {}
