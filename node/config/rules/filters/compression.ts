/** Rules of compression. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkCompression(_document: ConfigurationDocument, _out: ProblemList): void {}
