/** The kinds of entries in the register. Pure. */

/** What has a date, and is no outside service. */
export const deadlineKinds = [
  'certificate',
  'authority',
  'revocation-list',
  'cluster-certificate',
  'api-token',
  'ocsp-response',
  'secret',
] as const

/** Outside services. They can also have a date, such as that of their secret. */
export const serviceKinds = [
  'oidc',
  'console-oidc',
  'jwks',
  'ldap',
  'console-ldap',
  'radius',
  'forward-auth',
  'acme',
  'dns-provider',
  'ocsp',
  'list-url',
  'dns',
  'consul',
  'kubernetes',
  'backup',
  'webhook',
  'mail',
  'syslog',
  'alarm-syslog',
  'tracing',
  'outbound-proxy',
  'gslb-site',
] as const

export type DependencyKind = (typeof deadlineKinds | typeof serviceKinds)[number]
