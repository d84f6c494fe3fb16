/** The menu's sign-in for a recovery when no API can check it. It has the API's limits, shared by all terminals. */
import { fileURLToPath } from 'node:url'
import { codeLimits, SignInLimit } from '../../node/api/auth/sign-in-limit.ts'
import type { Run } from './program.ts'
import { runAsService } from './recovery.ts'
import { Refusal } from './refusal.ts'
import type { Route } from './server.ts'
import type { Attempt, Rejection, Verdict } from './stored-administrator.ts'

const script = fileURLToPath(new URL('./stored-administrator.ts', import.meta.url))
const source = 'menu'
const reasons: Readonly<Record<Rejection, string>> = {
  'no-copy':
    "This machine can read no copy of the cluster's users. Start the other machines, or sign in on one of them.",
  'wrong-password': 'The user name or the password is wrong. Only local users can sign in now.',
  'no-administrator': 'This user is no administrator.',
  'no-key': 'This machine cannot decrypt your second factor. Sign in on another node.',
  'no-code': 'Enter the code of your authenticator app. Recovery codes need a quorum.',
  'wrong-code': "The code is wrong or was used already. Check this machine's clock.",
}

export interface RecoverySignIn {
  readonly route: Route
  /** While this is true the agent must not exit, because that would reset the limits. */
  remembersAttempts(): boolean
}

/** `now`: monotonic milliseconds. */
export function recoverySignIn(
  directory: string,
  run: Run,
  now: () => number = () => performance.now(),
): RecoverySignIn {
  const passwords = new SignInLimit()
  const codes = new SignInLimit(codeLimits)
  const usedSteps = new Map<string, number>()
  let lastMs = -Infinity
  let isChecking = false

  async function check(attempt: Attempt): Promise<void> {
    const { user } = attempt
    lastMs = now()
    for (const limit of [passwords, codes]) {
      const permit = limit.begin(source, user, lastMs)
      if (!permit.ok)
        throw new Refusal('busy', `Too many failed sign-ins. Try again in ${Math.ceil(permit.retryAfterMs / 1000)} s.`)
    }
    const { code, output, errors } = await runAsService(run, [script, directory], { input: JSON.stringify(attempt) })
    const verdict = code === 0 ? (JSON.parse(output) as Verdict) : undefined
    if (typeof verdict === 'number') {
      usedSteps.set(user, verdict)
      for (const limit of [passwords, codes]) limit.succeeded(source, user)
      return
    }
    if (verdict !== 'wrong-code') codes.withdrawn(source, user)
    if (verdict !== undefined) throw new Refusal('invalid-request', reasons[verdict])
    const cause = /^\w*Error: (.*)/m.exec(errors)?.[1] ?? `exit code ${code}`
    throw new Refusal('failed', `The cluster's users could not be read: ${cause}.`)
  }

  return {
    remembersAttempts: () => now() - lastMs < codeLimits.forgetMs,
    route: {
      method: 'POST',
      path: '/recovery/sign-in',
      console: true,
      fields: { user: { type: 'string' }, password: { type: 'string' }, code: { type: 'string' } },
      async run({ body }) {
        if (isChecking) throw new Refusal('busy', 'Another sign-in is being checked. Try again in a moment.')
        const { user, password, code } = body as Record<'user' | 'password' | 'code', string>
        isChecking = true
        await check({ user, password, code, usedStep: usedSteps.get(user) ?? 0 }).finally(() => (isChecking = false))
        return { status: 204 }
      },
    },
  }
}
