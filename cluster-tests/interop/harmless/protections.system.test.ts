/** What nginx and HAProxy refuse through their parsers and defaults stays refused after the import. */
import { convert } from '../../../node/import/import.ts'
import { freePort } from '../../../testing/ports.ts'
import { startHaechi } from '../../lab/standalone.ts'
import { accepts, startProgram, testWith } from '../programs.ts'
import { haproxy } from './haproxy.ts'
import { nginx } from './nginx.ts'
import { send, startSite, type Probe } from './site.ts'
import type { Subject } from './table.ts'

type Expectation = readonly [probes: readonly Probe[], result: RegExp]

const queries = (...list: string[]): Probe[] => list.map((query) => ({ path: `/?${query}` }))
const cookies = (...list: string[]): Probe[] => list.map((cookie) => ({ headers: { cookie } }))
const upgrades = (path: string, ...list: (string | string[])[]): Probe[] =>
  list.map((Upgrade) => ({ path, headers: { connection: 'upgrade', Upgrade } }))

function compare(subject: Subject, slot: string, lines: string, expectations: readonly Expectation[]): void {
  const { program } = subject
  testWith(program)(`${program} and its import refuse the same spellings`, async (t) => {
    const site = await startSite(t)
    const [theirs, ours] = [await freePort(), await freePort()]
    const configuration = subject.configuration(slot, lines)
    const running = startProgram(t, program, subject.arguments(site.write(configuration, theirs).file))
    const conversion = convert(site.write(configuration, ours).text, program)
    if (typeof conversion === 'string') throw new Error(conversion)
    await startHaechi(t, conversion.yaml, { workers: 2 })
    await running.until(`${program} listens`, () => accepts(theirs))
    for (const [probes, result] of expectations) {
      for (const probe of probes) {
        t.regex(await send(theirs, probe), result, `${program}: ${JSON.stringify(probe)}`)
        t.regex(await send(ours, probe), result, `Haechi: ${JSON.stringify(probe)}`)
      }
    }
  })
}

compare(
  nginx,
  'server',
  `if ($arg_debug) { return 403; }
  if ($cookie_role = bad) { return 403; }
  location /downloads/ { alias DIR/files/; types { } default_type application/octet-stream; }
  location /sources/ { alias DIR/files/; types { text/plain html; } }
  location /plain { proxy_set_header Upgrade ""; proxy_pass http://web; }`,
  [
    [queries('debug=1', 'a&DEBUG=1', 'debug=%30', 'debug&debug=1'), /^403/],
    [cookies('role=bad', 'a=1; ROLE=bad', 'role = bad', 'a=1, role=bad'), /^403/],
    [[...queries('debug=0', 'nodebug=1'), ...cookies('role=good'), ...upgrades('/plain', 'h2c')], /^200/],
    [[{ method: 'TRACE' }], /^405/],
    [[{ path: '/downloads/a.html' }], /^200 application\/octet-stream/],
    [[{ path: '/sources/a.html' }], /^200 text\/plain/],
    [[{ path: '/files/a.html' }], /^200 text\/html/],
    [upgrades('/plain', 'websocket', ['websocket', 'h2c'], ['TLS/1.2', 'websocket']), /^(200|403)(?!.*upgrade)/],
  ],
)

compare(
  haproxy,
  'proxy',
  `http-request deny if { urlp(debug) 1 } or { cook(role) bad } or { cook(banned) -m found }
  http-request return status 403 if { urlp(test) 1 }`,
  [
    [queries('debug=1', 'a=1;debug=1', 'debug=1;a=1', 'a=1?debug=1', 'debug=1?', 'a;test=1'), /^40[03]/],
    [cookies('role=bad', 'role =bad', 'role= bad', 'role=bad\t; a=1', 'a=1;\trole=bad', 'banned =1'), /^40[03]/],
    [cookies('a=1, role=bad', 'role=bad,a=1'), /^40[03]/],
    [[...queries('a=1;b=2&debug=0', 'next=/a?b'), ...cookies('a = 1,2; role=good', 'role=; a=1')], /^200/],
  ],
)
