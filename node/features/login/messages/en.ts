/** Messages of forward auth and OIDC login. */
import { defineMessages } from '../../../../messages/message.ts'

export const loginMessages = defineMessages('login', {
  // These complete “expected …”.
  hostText: 'a host name or address with an optional port, such as "auth.example.com"',
  targetText: 'a path that begins with "/", without spaces or a fragment',
  signInText: 'a URL such as "https://auth.example.com/login" or a path such as "/oauth2/start", without a fragment',
  ownPathText: 'a path such as "/oauth2/callback", made of letters, digits and "-._~", without a slash at the end',
  parameterText: 'a parameter name of up to 64 letters, digits and "-._~"',
  scopeText: 'one scope, without spaces, quotation marks or backslashes',
  clientIdText: '1 to 255 printable ASCII characters',

  subrequestsFail: 'subrequests to pool {{pool}} fail: {{cause}}',

  invalidUrl: 'is not a valid URL',
  issuer: 'must be an https URL without a query; http is allowed only on a loopback address',
  belowSessionLifetime: 'must not be shorter than `sessionLifetime`',
  pathTaken: 'is already the callback path of provider {{name}}',
  poolAlpn: 'pool {{name}} offers an ALPN protocol other than http/1.1; set its HTTP version with `protocol` instead',
})
