/** Causes and remedies of failed connections to outside services. */
import { defineMessages } from '../message.ts'

export const connectionMessages = defineMessages('connection', {
  untrusted:
    'the server’s certificate is not trusted ({{cause}}); upload its root and intermediate CAs under Certificates, and select them as `authority`',
  wrongName: 'the server’s certificate is for another name ({{cause}}); connect to a name in the certificate',
  outdated: 'the server’s certificate is not valid now ({{cause}}); renew it, or correct this node’s clock',
  notTls:
    'the server did not respond with TLS ({{cause}}); use its TLS port, or the scheme or transport that this port expects',
  oldTls: 'the server’s TLS is too old ({{cause}}); enable TLS 1.2 or later on it, with current keys',
  clientCertificate:
    'the server requires a client certificate that it trusts ({{cause}}); set one, or use a port that needs none',
  handshakeRefused:
    'the server ended the TLS handshake ({{cause}}); check that this port uses TLS with current ciphers, and whether it needs a client certificate',
  mayNeedTls: 'the server sent no valid response ({{cause}}); if this port expects TLS, connect with TLS',
  syslogNeedsTls: 'this port of the collector expects TLS; set `transport: tls`',
  syslogClosed:
    'the collector closed the connection after the first bytes; if this port expects TLS, set `transport: tls`, otherwise check `framing` and the senders that it allows',
  syslogClosedTls:
    'the collector closed the connection after the first bytes; check `framing`, and whether it requires a client certificate',
  refused: '{{cause}}; check the port, and that the service is running',
  unresolved: '{{cause}}; check the host name and this node’s DNS servers',
  unreachable: '{{cause}}; check the address, this node’s routes and the firewalls',
})
