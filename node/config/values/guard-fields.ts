/** Generated from the `guard` annotations by `node node/config/reference/generate.ts`. Do not edit. */
export const guardFields = {
  access: 'request',
  auth: 'request',
  ban: 'connection',
  challenge: 'request',
  clientAddress: 'request',
  geo: 'request',
  maxRequestBodyBytes: 'request',
  rateLimit: 'request',
  scripts: 'request',
  spiffe: 'request',
  waf: 'request',
} as const
