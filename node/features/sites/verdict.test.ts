import { X509Certificate } from 'node:crypto'
import test from 'ava'
import { dayMs, makeCertificate } from '../../traffic/certificates/testing/chain.ts'
import type { Listener } from '../../config/schema/document.ts'
import { judgeCertificate, judgeResponse, type Trial } from './verdict.ts'

const url = 'https://shop.test/'
const trial: Trial = {
  url,
  listener: { port: 443 } as Listener,
  status: 200,
  error: '',
  member: 'shop/a',
  durationMs: 1,
}

test('only a good response from a server of the site is ok', (t) => {
  for (const [change, state] of [
    [{}, 'ok'],
    [{ status: 302, location: `${url}login` }, 'ok'],
    [{ status: 404 }, 'warning'],
    [{ member: '' }, 'warning'],
    [{ status: 500 }, 'failed'],
    [{ status: 301, location: url }, 'failed'],
    [{ member: 'other/a' }, 'failed'],
    [{ status: 0, error: 'refused' }, 'failed'],
  ] as const)
    t.is(judgeResponse({ ...trial, ...change }, ['shop'])[0], state, JSON.stringify(change))
})

test('only a current and trusted certificate for the host is ok', async (t) => {
  const certificate = new X509Certificate((await makeCertificate('shop', { names: ['shop.test'] })).pem)
  const judge = (host: string, isTrusted: boolean, days: number) =>
    judgeCertificate({ ...trial, certificate, isTrusted }, host, undefined, Date.now() + days * dayMs)?.[0]
  t.is(judge('shop.test', true, 0), 'ok')
  t.is(judge('shop.test', false, 0), 'warning')
  t.is(judge('blog.test', false, 0), 'failed')
  t.is(judge('shop.test', false, 100), 'failed')
})

test('a chain without its intermediate certificate gets the advice to upload it', async (t) => {
  const certificate = new X509Certificate((await makeCertificate('shop', { names: ['shop.test'] })).pem)
  const verdict = judgeCertificate({ ...trial, certificate, lacksIssuer: true }, 'shop.test', undefined, Date.now())
  t.regex(verdict![1].text, /Upload the certificate again with its intermediate/)
})
