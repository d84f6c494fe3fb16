/** Messages of the outbound proxy. */
import { defineMessages } from '../../../../messages/message.ts'

export const outboundMessages = defineMessages('outbound', {
  url: '`http://HOST:PORT`, with credentials in `user` and `password`',
  user: 'up to 200 characters, without a colon',
  invalidUrl: 'the host or the port of the proxy is not valid',
  userAndPassword: 'set both `user` and `password`, or neither',
  exception: 'an exception is one domain, address or network, without a scheme or a port',
  forbidden: 'Only administrators can change `outboundProxy`. Send it as GET /api/v1/config returns it.',
  scheduleForbidden: 'only administrators can change `outboundProxy`',
  timeout: 'no response within {{seconds}} s',
  unreachable: 'the connection through the outbound proxy {{proxy}} failed: {{cause}}',
  unresolved:
    'this node cannot resolve {{host}} to check its address; if only the proxy resolves such names, set `outboundProxy.allowUnresolved`',
  credentialsRefused: 'the outbound proxy {{proxy}} requires a valid user and password (HTTP {{status}})',
  credentialsPaused:
    'the outbound proxy {{proxy}} requires a valid user and password; requests are paused so that the account is not locked. Change the password, or run `haechi outbound-proxy test URL` after a repair at the proxy',
  refused: 'the outbound proxy {{proxy}} did not connect to {{host}} (HTTP {{status}})',
  secretUnreadable: '`outboundProxy.password` cannot be decrypted; enter it again',
  testUrl: '`url` must be an http or https URL.',
})
