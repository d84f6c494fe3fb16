/**
 * The fields of a pool that `../expansion/web-defaults.ts` gives a default, and that a declared pool can name in `clear`.
 * A field comes after those that its default depends on.
 */
export const webDefaultFields = [
  'healthCheck.type',
  'healthCheck.path',
  'healthCheck.host',
  'healthCheck.expectStatus',
  'healthCheck.timeout',
  'healthCheck.connectTimeout',
  'healthCheck.downInterval',
  'retries',
  'retryDelay',
  'abortOnClose',
  'serveWhenSlow',
  'passiveHealth',
  'passiveHealth.failures',
  'passiveHealth.minimumClients',
  'passiveHealth.maxEjected',
  'passiveHealth.maxEjectionTime',
  'tls.applyToChecks',
] as const
export type WebDefaultField = (typeof webDefaultFields)[number]
