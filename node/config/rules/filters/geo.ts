/** Rules of geo. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkGeo(_document: ConfigurationDocument, _out: ProblemList): void {}
