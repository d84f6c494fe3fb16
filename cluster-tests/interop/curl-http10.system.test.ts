/** `curl --http1.0` offers only `http/1.0` by ALPN. */
import { execFileSync } from 'node:child_process'
import { testOnTransports } from './haechi.ts'
import { https, startSites } from './http2/sites.ts'

testOnTransports(['curl'], 'bug: curl --http1.0 is served over TLS', async (t, transport) => {
  const routes = [{ name: 'all', respond: { status: 200, body: 'served' } }]
  const { site } = await startSites(t, transport, { site: { members: [9], listener: { ...https, routes } } })
  t.is(execFileSync('curl', ['-sk', '-m', '30', '--http1.0', site], { encoding: 'utf8' }), 'served')
})
