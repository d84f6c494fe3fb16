/** Why a certificate is not the expected X.509-SVID, and problems of a pool's SPIFFE ids. */
import { defineMessages } from '../message.ts'

export const svidMessages = defineMessages('svid', {
  noId: 'the certificate has no SPIFFE id',
  severalUris: 'the certificate has more than one URI: {{uris}}',
  invalidId: 'the URI of the certificate is not the SPIFFE id of a workload: {{uri}}',
  signingCertificate: 'the certificate of {{id}} is a signing certificate',
  noDigitalSignature: 'the certificate of {{id}} lacks the key usage digitalSignature',
  unexpectedId: 'the SPIFFE id is {{id}}, expected {{expected}}',
  noRoots: 'the authority has no CA certificate for the trust domain {{trustDomain}}',
  pattern:
    'a SPIFFE id such as "spiffe://example.org/web", a trust domain such as "spiffe://example.org", or a path that ends in "/*"',
  emptyList: 'needs at least one SPIFFE id or trust domain',
  needsAuthority: 'needs `verify` and an `authority` with the roots of the trust domain',
  alwaysVerified: 'cannot be false with `spiffeIds`, which replaces the name check',
  otherTrustDomain: 'must be in the trust domain {{expected}}, because an authority vouches for only one',
})
