/** What a backup would change in a cluster beside its document. Pure. */
import { isSameCertificate } from '../../state/certificates.ts'
import type { CertificateContent, GrantContent, StoredCertificate, StoredUser } from '../../state/types.ts'
import { same } from '../../config/values/same.ts'

/** `kept`: a different object with this name exists, and is not replaced. */
export type RestoreAction = 'added' | 'replaced' | 'kept' | 'same'

export interface RestorePlan {
  readonly certificates: readonly {
    readonly certificate: CertificateContent
    readonly action: RestoreAction
    /** The index of the existing entry, or 0. */ readonly expect: number
  }[]
  readonly users: readonly { readonly user: StoredUser; readonly action: RestoreAction }[]
}

interface Present {
  certificate(name: string): StoredCertificate | undefined
  user(name: string): StoredUser | undefined
}

/**
 * @param replace replace existing certificates; otherwise they stay, as they may have been renewed since. Existing
 * users stay, so that nobody is locked out and no old password returns.
 * @param firstUser the name of the one user to replace
 */
export function planRestore(
  certificates: readonly CertificateContent[],
  users: readonly StoredUser[],
  present: Present,
  replace: boolean,
  firstUser?: string,
): RestorePlan {
  return {
    certificates: certificates.map((certificate) => {
      const known = present.certificate(certificate.name)
      const action = known === undefined ? 'added' : isSame(certificate, known) ? 'same' : replace ? 'replaced' : 'kept'
      return { certificate, action, expect: known?.index ?? 0 }
    }),
    users: users.map((user) => {
      if (user.name === firstUser) return { user, action: 'replaced' }
      const known = present.user(user.name)
      const isSameUser =
        known?.role === user.role && known.passwordHash === user.passwordHash && known.external === user.external
      return { user, action: known === undefined ? 'added' : isSameUser ? 'same' : 'kept' }
    }),
  }
}

/**
 * Existing grants stay. An added one loses its tokens, which a backup lacks, and the users whose name may belong to
 * somebody else here.
 */
export function planGrants(
  grants: readonly GrantContent[],
  present: readonly GrantContent[],
  plan: RestorePlan,
): { readonly grant: GrantContent; readonly action: RestoreAction }[] {
  const restored = new Set(plan.users.filter(({ action }) => action !== 'kept').map(({ user }) => user.name))
  return grants.map((grant) => {
    const known = present.find(({ name }) => name === grant.name)
    if (known !== undefined) return { grant, action: same(known, { ...known, ...grant }) ? 'same' : 'kept' }
    return { grant: { ...grant, users: grant.users.filter((name) => restored.has(name)), tokens: [] }, action: 'added' }
  })
}

function isSame(one: CertificateContent, other: CertificateContent): boolean {
  return (
    isSameCertificate(one, other) &&
    (one.kind === 'authority' || other.kind === 'authority' || one.ocspFetch === other.ocspFetch)
  )
}
