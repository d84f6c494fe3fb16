/** Rules of waf. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkWaf(_document: ConfigurationDocument, _out: ProblemList): void {}
