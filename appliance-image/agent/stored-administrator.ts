/**
 * Checks an administrator's credentials against the newest copy of the cluster's data that this machine can reach, which
 * is the one that a recovery continues from. As a program: the data directory as argument, JSON in and out.
 */
import { json } from 'node:stream/consumers'
import { TOTP } from 'otpauth'
import { verifyPassword } from '../../node/api/auth/password.ts'
import { periodS, secretOf, window } from '../../node/api/auth/second-factors.ts'
import { Inspection } from '../../node/cluster/recovery/inspection.ts'
import { Sealer } from '../../node/traffic/certificates/seal.ts'

export interface Attempt {
  readonly user: string
  readonly password: string
  readonly code: string
  /** The time step of the user's last code that was accepted here. */
  readonly usedStep: number
}

export type Rejection = 'no-copy' | 'wrong-password' | 'no-administrator' | 'no-key' | 'no-code' | 'wrong-code'

/** If accepted, the time step of the code; 0 without a second factor. */
export type Verdict = Rejection | number

/** Changes nothing. The caller limits the attempts. */
export async function checkStoredAdministrator(directory: string, attempt: Attempt): Promise<Verdict> {
  const inspection = await Inspection.of(directory)
  if (!(inspection instanceof Inspection)) return 'no-copy'
  const state = (await inspection.copies()).found[0]?.state
  if (state === undefined) return 'no-copy'
  const user = state.user(attempt.user)
  const hash = user?.external === undefined ? user?.passwordHash : undefined
  if (!(await verifyPassword(attempt.password, hash))) return 'wrong-password'
  if (user?.role !== 'administrator') return 'no-administrator'
  const factor = state.secondFactor(user.name)
  if (factor === undefined) return 0
  const key = inspection.files.authorityKey
  const secret = key === undefined ? undefined : new Sealer(key).open({ secondFactor: user.name }, factor.sealedSecret)
  if (secret === undefined) return 'no-key'
  const token = attempt.code.replaceAll(/[\s-]/g, '')
  if (!/^\d{6}$/.test(token)) return 'no-code'
  const clock = { period: periodS, timestamp: Date.now() }
  const delta = TOTP.validate({ token, secret: secretOf(secret), window, ...clock })
  if (delta === null) return 'wrong-code'
  const step = TOTP.counter(clock) + delta
  return step > Math.max(factor.usedStep, attempt.usedStep) ? step : 'wrong-code'
}

if (import.meta.main) {
  const attempt = (await json(process.stdin)) as Attempt
  process.stdout.write(JSON.stringify(await checkStoredAdministrator(process.argv[2]!, attempt)))
}
