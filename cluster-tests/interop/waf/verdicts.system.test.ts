/** The WAF gives the same verdicts as nginx with ModSecurity. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { proxyTo } from '../haechi.ts'
import { accepts, scratchDirectory, startProgram, testWith } from '../programs.ts'
import { modsecurityModule, nginxWithModSecurity } from './nginx-configuration.ts'
import { malicious, ordinary } from './requests.ts'
import { freePort } from '../../../testing/ports.ts'

/** nginx refuses a body that it cannot parse with 400. */
const verdicts: Readonly<Record<string, string>> = { 200: 'passed', 400: 'blocked', 403: 'blocked' }

async function verdictOf(port: number, request: string): Promise<string> {
  const socket = connect(port, '127.0.0.1')
  socket.write(request)
  const status = (await text(socket)).slice(9, 12)
  return verdicts[status] ?? status
}

testWith(
  'nginx',
  modsecurityModule,
  '/usr/share/modsecurity-crs/rules',
)('100 requests get the verdicts of nginx', async (t) => {
  const member = createServer((request, response) => request.resume().on('end', () => response.end()))
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const memberPort = (member.address() as AddressInfo).port
  const nginxPort = await freePort()
  const nginx = startProgram(t, 'nginx', nginxWithModSecurity(scratchDirectory(t), nginxPort, memberPort))
  const haechi = await proxyTo(t, 'net', [memberPort], {
    listener: { waf: { mode: 'block', inspectionTimeout: '60s' } },
  })
  await nginx.until('nginx listens', () => accepts(nginxPort))

  t.is(new Set([...ordinary, ...malicious]).size, 100)
  for (const request of [...ordinary, ...malicious]) {
    const expected = ordinary.includes(request) ? 'passed' : 'blocked'
    const [ours, theirs] = await Promise.all([verdictOf(haechi.port, request), verdictOf(nginxPort, request)])
    t.deepEqual({ ours, theirs }, { ours: expected, theirs: expected }, request)
  }
})
