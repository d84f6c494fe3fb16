/** `haechi run` beside a real HAProxy, with which it shares a port through SO_REUSEPORT. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { proxyTo, testOnTransports } from './haechi.ts'
import { scratchDirectory, startProgram } from './programs.ts'

testOnTransports(['haproxy'], 'an HAProxy that starts later on a listener’s port is named', async (t, transport) => {
  const haechi = await proxyTo(t, transport, [9])
  const file = join(scratchDirectory(t), 'haproxy.cfg')
  writeFileSync(file, `global\n  maxconn 100\nfrontend old\n  timeout client 5s\n  bind 127.0.0.1:${haechi.port}\n`)
  startProgram(t, 'haproxy', ['-db', '-f', file])
  await haechi.until('the port is reported', async () => haechi.output().includes('listens on TCP'))
  const warnings = haechi.output().match(/listener front: .* listens on TCP .*/g) ?? []
  t.is(warnings.length, 1)
  t.regex(warnings.join(''), new RegExp(`haproxy \\(process \\d+\\) listens on TCP 127.0.0.1:${haechi.port} too`))
})
