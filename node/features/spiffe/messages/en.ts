/** Problems of the `spiffe` setting, and why it refuses a client. */
import { defineMessages } from '../../../../messages/message.ts'

export const spiffeMessages = defineMessages('spiffe', {
  noIds: 'needs at least one SPIFFE id or trust domain, such as spiffe://example.org',
  needsHttps: 'needs an https listener',
  needsClientAuth: 'needs tls.clientAuth with the CA that issues the client certificates',
  needsAuthority: 'needs tls.clientAuth on the listener, or access.clientAuthority on this route',
  otherTrustDomain:
    'the CA {{authority}} already verifies the trust domain {{domain}} on this listener; another trust domain needs its own CA, on another host or listener',
  headerInUse:
    'the header {{name}} is reserved by spiffe.header; use the variable $client_cert_spiffe_id for the verified id',
  tooManyHeaders: 'a listener and its routes can have at most {{max}} different names in spiffe.header',
  noCertificate: 'The client presented no certificate.',
  notAnSvid: 'The client certificate is not a valid X.509-SVID: {{fault}}',
  notAllowed: 'The SPIFFE id {{id}} is not allowed.',
  reviewDoubt: 'a change to the admission by SPIFFE id ({{ids}})',
})
