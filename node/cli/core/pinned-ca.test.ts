import test from 'ava'
import { authorityAt, credentialsFrom, serveWith } from '../../../consensus/testing/certificates.ts'
import { request } from './client.ts'

const health = { method: 'GET', path: '/api/v1/health' }

test('with a pinned cluster CA the CLI ignores dates, and still checks the issuer and the host', async (t) => {
  for (const years of [-11, 0, 1]) {
    const own = await credentialsFrom(await authorityAt(years))
    const foreign = await credentialsFrom(await authorityAt(years))
    const { url } = await serveWith(t, own)
    t.is((await request({ url, ca: own.ca }, health)).status, 200)
    for (const server of [await serveWith(t, foreign), await serveWith(t, own, '127.0.0.2')]) {
      await t.throwsAsync(request({ url: server.url, ca: own.ca, token: 'secret' }, health), { message: /certificate/ })
      t.is(await server.close(), '')
    }
  }
})
