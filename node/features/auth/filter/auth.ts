/** Passes the requests of a route to the guard of each authentication provider that applies. */
import type { ProviderType } from '../schema-providers.ts'
import { Verdict, type ChainEntry, type Filter } from '../../../traffic/proxy/http/filter.ts'
import { basicGuard } from './basic.ts'
import { Gate, unavailableGuard, type GuardFactory } from './core/gate.ts'
import { ldapGuard } from './directory-password.ts'
import { jwtGuard } from './jwt.ts'
import { signedUrlGuard } from './signed-url.ts'
import { firstApplying, requirementsOf } from './core/requirements.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'

type Guards = Readonly<Partial<Record<ProviderType, GuardFactory>>>

/** @param otherGuards for the provider types of other features. A type without a guard refuses every request. */
export function auth(otherGuards: Guards): ChainEntry {
  const guards: Guards = {
    jwt: jwtGuard,
    basic: basicGuard,
    ldap: ldapGuard,
    signedUrl: signedUrlGuard,
    ...otherGuards,
  }
  return (context) =>
    [...requirementsOf(context)].map(([name, requirements], position): Filter => {
      const gate = new Gate(context, name, requirements, position)
      const provider = context.listener.plan.auth?.providers.find((one) => one.name === name)
      const { reconfirm, ...guard } = (provider && guards[provider.type]?.(context, gate)) ?? unavailableGuard(gate)
      // Where two providers set the same header, members get only the later one's.
      const replaced = position === 0 ? [] : (provider?.headers.map(ascii) ?? [])
      const authenticate = guard.onRequestHead!
      return {
        ...guard,
        rules: requirements.map(({ rule }) => rule),
        checkClient: (exchange) => gate.checkTunnel(exchange, reconfirm),
        onRequestHead(exchange, head) {
          if (firstApplying(requirements, exchange) === undefined) return Verdict.continue
          for (const header of replaced) head.removeAdded(header)
          return authenticate(exchange, head)
        },
      }
    })
}
