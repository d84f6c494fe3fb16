/** Rules of forward auth and OIDC login. `auth.ts` checks names, references and identity headers for all types. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkLogin(_document: ConfigurationDocument, _out: ProblemList): void {}
