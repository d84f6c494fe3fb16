/** Messages about TLS versions and cipher suites, and the remedies for failed handshakes. */
import { defineMessages } from '../message.ts'

export const tlsMessages = defineMessages('tls', {
  unknownCipher:
    '"{{name}}" is not supported; expected the OpenSSL name of one AES or ChaCha20 suite for TLS 1.2, such as ECDHE-RSA-AES256-SHA384',
  noCiphers: 'expected at least one cipher suite; leave it out to use those of the profile',
  ciphersWithModern: 'has no effect with `profile: modern`, because the suites of TLS 1.3 are fixed',
  weakCiphers: 'allows cipher suites with CBC or without forward secrecy; keep them only for peers that need them',
  insecureProfile:
    'allows TLS 1.0 and 1.1, short keys and certificates signed with SHA-1 or MD5; keep it only for peers that need it',
  withRemedy: '{{cause}}; {{remedy}}',
  allowCiphers:
    'the member may need older ciphers (`tls.profile: legacy`, `tls.ciphers`) or a client certificate (`tls.certificate`)',
  allowVersion: 'TLS 1.2 needs `tls.profile: compatible`, and TLS 1.0 or 1.1 needs `tls.profile: insecure`',
  allowInsecure: 'update the member’s TLS, or set `tls.profile: insecure`',
  noClientAuth:
    'certificate {{name}} lacks the clientAuth usage, so the members of pool {{pool}} will reject it; use one from a private CA',
  clientCertificateRejected:
    'the member rejected the pool’s client certificate (`tls.certificate`); check its clientAuth usage, issuer and expiry',
  checkPort: 'check that the member uses TLS on this port',
  setAuthority: 'set `tls.authority` to the CA of the member’s certificate',
  setServerName: 'set `tls.serverName` to a name in the member’s certificate',
  allowClientCiphers:
    'older clients need `tls.profile: legacy`, and `tls.ciphers` must match the certificate’s key type',
})
