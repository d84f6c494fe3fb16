/** What breaks without an entry of each kind. Pure. */
import { expiryMessages } from '../../../messages/en/expiry.ts'
import type { Message } from '../../../messages/message.ts'
import type { DependencyKind } from './kinds.ts'

const impacts: Readonly<Partial<Record<DependencyKind, () => Message>>> = {
  certificate: expiryMessages.breaksCertificate,
  authority: expiryMessages.breaksAuthority,
  'revocation-list': expiryMessages.breaksRevocationList,
  'cluster-certificate': expiryMessages.breaksCluster,
  'api-token': expiryMessages.breaksToken,
  'ocsp-response': expiryMessages.breaksStaple,
  secret: expiryMessages.breaksSecret,
  oidc: expiryMessages.breaksSignIn,
  ldap: expiryMessages.breaksSignIn,
  'console-oidc': expiryMessages.breaksSignIn,
  'console-ldap': expiryMessages.breaksSignIn,
  radius: expiryMessages.breaksSignIn,
  'forward-auth': expiryMessages.breaksSignIn,
  acme: expiryMessages.breaksRenewal,
  'dns-provider': expiryMessages.breaksRenewal,
  jwks: expiryMessages.breaksUpdates,
  ocsp: expiryMessages.breaksUpdates,
  'list-url': expiryMessages.breaksUpdates,
  dns: expiryMessages.breaksUpdates,
  consul: expiryMessages.breaksUpdates,
  'gslb-site': expiryMessages.breaksUpdates,
  kubernetes: expiryMessages.breaksUpdates,
  backup: expiryMessages.breaksBackup,
  webhook: expiryMessages.breaksDelivery,
  mail: expiryMessages.breaksDelivery,
  syslog: expiryMessages.breaksDelivery,
  'alarm-syslog': expiryMessages.breaksDelivery,
  tracing: expiryMessages.breaksDelivery,
}

export const impactOf = (kind: DependencyKind): Message => (impacts[kind] ?? expiryMessages.breaksOutbound)()

/** Requests wait for these services, so their sites fail with them. */
export const requestPathKinds: ReadonlySet<DependencyKind> = new Set(['oidc', 'ldap', 'forward-auth'] as const)
