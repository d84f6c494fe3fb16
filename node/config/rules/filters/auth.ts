/** Rules of auth. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkAuth(_document: ConfigurationDocument, _out: ProblemList): void {}
