/**
 * Users' second factors: the encrypted TOTP secret (RFC 6238), the last used time step, and hashes of recovery codes.
 * Single use of a code is enforced here, so that it holds across all nodes.
 */
import { auditMessages } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { Fields } from '../codec/fields.ts'
import type { Command, StoredSecondFactor, StoredUser, Applied } from '../types.ts'
import { done, verdict } from '../audit-content.ts'

const maxRecoveryCodes = 20

type SecondFactorCommand = Extract<
  Command,
  { kind: 'second-factor-put' | 'second-factor-remove' | 'second-factor-use' }
>
interface Parts {
  readonly secondFactors: Map<string, StoredSecondFactor>
  readonly users: ReadonlyMap<string, StoredUser>
}
/** Adds, removes or uses a user's second factor. A rejected command changes nothing. */
export function applySecondFactorCommand({ secondFactors, users }: Parts, command: SecondFactorCommand): Applied {
  if (command.kind === 'second-factor-put') {
    const { user } = command.factor
    if (!users.has(user)) return verdict('not-found', clusterMessages.noUser({ user }))
    const isNew = !secondFactors.has(user)
    secondFactors.set(user, command.factor)
    return done(
      'second-factor.put',
      auditMessages.user({ user, what: isNew ? auditMessages.secondFactorAdded() : auditMessages.newRecoveryCodes() }),
    )
  }
  const { user } = command
  const known = secondFactors.get(user)
  if (known === undefined) return verdict('not-found', clusterMessages.noSecondFactor({ user }))
  if (command.kind === 'second-factor-remove') {
    secondFactors.delete(user)
    return done('second-factor.remove', auditMessages.user({ user, what: auditMessages.secondFactorRemoved() }))
  }
  if (command.recoveryHash !== undefined) {
    const recoveryHashes = known.recoveryHashes.filter((hash) => hash !== command.recoveryHash)
    if (recoveryHashes.length === known.recoveryHashes.length)
      return verdict('code-used', clusterMessages.recoveryCodeUsed())
    secondFactors.set(user, { ...known, recoveryHashes })
    return done(
      'second-factor.recovery',
      auditMessages.user({ user, what: auditMessages.recoveryCodeSignIn({ count: recoveryHashes.length }) }),
    )
  }
  if (command.step <= known.usedStep) return verdict('code-used', clusterMessages.codeUsed())
  secondFactors.set(user, { ...known, usedStep: command.step })
  return { code: 'ok', detail: '' }
}

/** Reads a second factor from a command or a snapshot. Throws `FormatError`. */
export function readSecondFactor(fields: Fields): StoredSecondFactor {
  return {
    user: fields.text('user', 128, 1),
    sealedSecret: fields.bytes('sealedSecret', 256, 1),
    recoveryHashes: fields
      .list('recoveryHashes', maxRecoveryCodes)
      .map((hash) => new Fields({ hash }, 'recoveryHashes').text('hash', 64, 64)),
    usedStep: fields.number('usedStep'),
    sinceEpochMs: fields.number('sinceEpochMs'),
  }
}

/** Reads the time step or recovery code that a command uses up. Throws `FormatError`. */
export function readSecondFactorUse(fields: Fields): { readonly step: number; readonly recoveryHash?: string } {
  const step = fields.number('step')
  return (fields.any('recoveryHash') ?? undefined) === undefined
    ? { step }
    : { step, recoveryHash: fields.text('recoveryHash', 64, 64) }
}
