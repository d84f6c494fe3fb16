/** Mail with OAuth, against a token endpoint and an SMTP server on loopback. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setDefaultCACertificates } from 'node:tls'
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { makeCertificate } from '../../traffic/certificates/testing/chain.ts'
import { mail } from './mail.ts'
import type { Notice } from './notices.ts'
import { mailReceiver } from './testing/receivers.ts'

const notice = {
  status: 'raised',
  severity: 'warning',
  title: 'Down',
  next: '',
  sinceEpochMs: null,
  clearedEpochMs: null,
} as Notice
const mailbox = {
  host: 'localhost',
  security: 'starttls' as const,
  user: 'a@shop.test',
  from: 'a@shop.test',
  to: ['b@shop.test'],
}

test('a token is reused until the server rejects it, and a refused secret is not quoted', async (t) => {
  const authority = await makeCertificate('authority', { ca: true })
  const { pem: cert, keyPem: key } = await makeCertificate('localhost', { issuer: authority, names: ['localhost'] })
  setDefaultCACertificates([authority.pem])
  const forms: Record<string, string>[] = []
  const endpoint = createServer({ cert, key }, async (request, response) => {
    const form = Object.fromEntries(new URLSearchParams(await text(request)))
    forms.push(form)
    if (form['client_secret'] === 'a&b c')
      response.end(JSON.stringify({ access_token: `t${forms.length}`, expires_in: 3599 }))
    else
      response
        .writeHead(401)
        .end(JSON.stringify({ error: 'invalid_client', error_description: `${form['client_secret']} expired` }))
  })
  await once(endpoint.listen(0, '127.0.0.1'), 'listening')
  const post = await mailReceiver({ keys: { cert, key }, login: 'user=a@shop.test\x01auth=Bearer t2\x01\x01' })
  t.teardown(() => Promise.all([post.close(), endpoint.close()]))
  const host = `localhost:${(endpoint.address() as AddressInfo).port}`
  const settings = {
    ...mailbox,
    port: post.port,
    oauth: { tokenUrl: `https://${host}/token`, clientId: 'app', clientSecret: '' },
  }
  const sender = { clusterId: 'c1', nodeId: 'n1', nowEpochMs: 0 }
  const rules = { allowed: () => true, authorities: undefined, timeoutMs: 20_000 }
  const deliver = mail(settings, 'a&b c')
  t.regex((await deliver([notice], sender, rules)).text, /rejected the sign-in: 535/)
  t.like(await deliver([notice], sender, rules), { ok: true })
  t.like(await deliver([notice], sender, rules), { ok: true })
  t.is(forms.length, 2)
  t.like(forms[0], {
    grant_type: 'client_credentials',
    client_id: 'app',
    scope: 'https://outlook.office365.com/.default',
  })
  t.like(await mail(settings, 'hush')([notice], sender, rules), {
    ok: false,
    text: `no OAuth token from ${host}: HTTP 401 invalid_client [removed] expired`,
  })
})

test('oauth needs a user, TLS and an https endpoint, and excludes a password', (t) => {
  const oauth = { tokenUrl: 'https://login.test/token', clientId: 'app', clientSecret: 'secret' }
  const fieldsOf = (change: object): string[] => {
    const one = JSON.parse(JSON.stringify({ name: 'mail', ...mailbox, port: 587, oauth, ...change }))
    const read = validateDocument({ alarms: { mail: [one] } })
    return read.ok ? [] : read.problems.map(({ field }) => field.replace('/alarms/mail/0/', ''))
  }
  const urls = ['http://login.test/', 'https://login.test:99999/'].map((tokenUrl) => ({
    oauth: { ...oauth, tokenUrl },
  }))
  t.deepEqual([{}, { user: undefined }, { security: 'none' }, { password: 'p' }, ...urls].map(fieldsOf), [
    [],
    ['user'],
    ['security'],
    ['password'],
    ['oauth/tokenUrl'],
    ['oauth/tokenUrl'],
  ])
})
