import test from 'ava'
import * as oidc from 'openid-client'
import { secretAuthentication } from './client-secret.ts'
import { describeOAuthError } from './oauth-error.ts'

test('Basic credentials keep unreserved characters, and escape those that decoding would change', (t) => {
  const headers = new Headers()
  void secretAuthentication('a_b~ +%:é')(
    { issuer: 'https://id.test' },
    { client_id: '1-a.test' },
    new URLSearchParams(),
    headers,
  )
  t.is(atob(headers.get('authorization')!.slice(6)), '1-a.test:a_b~+%2B%25%3A%C3%A9')
})

test('an OAuth error has its description and remedy on one line, without secrets', (t) => {
  const cause = { error: 'invalid_client', error_description: 'Secret hush\r\nhas expired' }
  const error = new oidc.ResponseBodyError('', { cause, response: new Response(null, { status: 401 }) })
  t.is(
    describeOAuthError(error, ['hush', '', null]),
    'invalid_client: Secret … has expired; check `clientId` and `clientSecret`',
  )
})
