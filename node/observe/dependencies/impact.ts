/** What breaks without an entry of each kind. Pure. */
import { expiryMessages as texts } from '../../../messages/en/expiry.ts'
import type { Message } from '../../../messages/message.ts'
import type { DependencyKind } from './kinds.ts'

const impacts: Readonly<Partial<Record<DependencyKind, () => Message>>> = {
  certificate: texts.breaksCertificate,
  authority: texts.breaksAuthority,
  'revocation-list': texts.breaksRevocationList,
  'cluster-certificate': texts.breaksCluster,
  'api-token': texts.breaksToken,
  'ocsp-response': texts.breaksStaple,
  secret: texts.breaksSecret,
  oidc: texts.breaksSignIn,
  ldap: texts.breaksSignIn,
  'console-oidc': texts.breaksSignIn,
  'console-ldap': texts.breaksSignIn,
  radius: texts.breaksSignIn,
  'forward-auth': texts.breaksSignIn,
  acme: texts.breaksRenewal,
  'dns-provider': texts.breaksRenewal,
  jwks: texts.breaksUpdates,
  ocsp: texts.breaksUpdates,
  'list-url': texts.breaksUpdates,
  dns: texts.breaksUpdates,
  consul: texts.breaksUpdates,
  'gslb-site': texts.breaksUpdates,
  kubernetes: texts.breaksUpdates,
  backup: texts.breaksBackup,
  webhook: texts.breaksDelivery,
  mail: texts.breaksDelivery,
  syslog: texts.breaksDelivery,
  'alarm-syslog': texts.breaksDelivery,
  tracing: texts.breaksDelivery,
}

export const impactOf = (kind: DependencyKind): Message => (impacts[kind] ?? texts.breaksOutbound)()

/** Requests wait for these services, so their sites fail with them. */
export const requestPathKinds: ReadonlySet<DependencyKind> = new Set(['oidc', 'ldap', 'forward-auth'] as const)
