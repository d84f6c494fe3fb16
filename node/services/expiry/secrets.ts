/** The register's entries for secrets: the dates that operators have noted, and those that JWTs show. */
import { expiryMessages } from '../../../messages/en/expiry.ts'
import { parseJson } from '../../base/json/parse.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { providerSecretPath } from '../../config/schema/secret-dates.ts'
import { secretsByPath } from '../../config/schema/secrets.ts'
import type { Deadline, Dependency } from '../../observe/dependencies/dependency.ts'
import { openPassword } from '../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import { scopeOfFields, type Store } from './stored.ts'

/** In seconds since the epoch: the year 9999. */
const maxClaim = 253_402_214_400

/** The period of a JWT (RFC 7519), such as a token of Kubernetes. The signature is the concern of its recipient. */
function jwtPeriodOf(text: string = ''): Deadline | undefined {
  const [, payload] = /^(?:bearer +)?eyJ[\w-]+\.([\w-]+)\.[\w-]+$/i.exec(text) ?? []
  if (payload === undefined) return undefined
  const { exp, iat } = (parseJson(Buffer.from(payload, 'base64url').toString()) ?? {}) as Record<string, unknown>
  if (typeof exp !== 'number' || exp <= 0 || exp > maxClaim) return undefined
  return {
    what: 'JWT',
    startEpochMs: typeof iat === 'number' && iat < exp ? iat * 1000 : undefined,
    endEpochMs: exp * 1000,
  }
}

export interface SecretDates {
  readonly entries: readonly Dependency[]
  /** The noted paths at which there is no secret. */
  readonly unmatched: readonly string[]
}

/** Makes a function that decrypts only the secrets that the previous document lacked. */
export function secretDateFinder(sealer: Sealer | undefined) {
  let known = new Map<string, Deadline | undefined>()
  return function* ({ active, provider }: Pick<Store, 'active' | 'provider'>): Steps<SecretDates> {
    const document = active.stored
    const secrets = secretsByPath(document)
    const periods = new Map<string, Deadline | undefined>()
    const deadlines = new Map<string, Deadline>()
    for (const [path, { text, annotations }] of secrets) {
      const period = known.has(text) ? known.get(text) : jwtPeriodOf(openPassword(text, sealer, annotations.secret))
      periods.set(text, period)
      if (period !== undefined) deadlines.set(path, period)
      yield
    }
    known = periods
    const notes = document.secretDates ?? []
    for (const { path, expires } of notes) {
      const endEpochMs = Date.parse(expires)
      if (endEpochMs < (deadlines.get(path)?.endEpochMs ?? Infinity))
        deadlines.set(path, { what: expiryMessages.noted(), endEpochMs })
    }
    const entries = [...deadlines].map(([name, deadline]): Dependency => {
      const field = secrets.get(name)?.field
      return {
        kind: 'secret',
        name,
        deadline,
        affects: () => scopeOfFields(active, document, field === undefined ? [] : [field]),
      }
    })
    const exists = (path: string): boolean => (path === providerSecretPath ? provider !== undefined : secrets.has(path))
    return { entries, unmatched: notes.map(({ path }) => path).filter((path) => !exists(path)) }
  }
}
