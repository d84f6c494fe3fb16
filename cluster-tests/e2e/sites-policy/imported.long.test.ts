/** The HTTP listeners of the import tests' files, with every pool moved to a test server. */
import test from 'ava'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import { convert } from '../../../node/import/import.ts'
import { Backend } from '../../../node/traffic/proxy/testing/proxy.ts'
import { freePort } from '../../../testing/ports.ts'
import { checkExposure } from './exposure.ts'
import { Stage } from './stage.ts'

const folder = join(import.meta.dirname, '../../import')

async function documentOf(file: string, { servers }: Stage, loginPort: number) {
  const text = readFileSync(join(folder, file), 'utf8')
    .replaceAll('FILES', '/srv/no-such-folder')
    .replaceAll('USERS', join(folder, 'nginx-compared.htpasswd'))
    .replaceAll('MEMBER_A', `127.0.0.1:${servers[0]}`)
    .replaceAll('MEMBER_B', `127.0.0.1:${servers[1]}`)
    .replaceAll('PORT', '8080')
  const read = (path: string) => (path.startsWith(folder) ? [{ path, text: readFileSync(path, 'utf8') }] : 'missing')
  const result = convert(text, file.endsWith('.cfg') ? 'haproxy' : 'nginx', { read })
  if (typeof result === 'string') throw new Error(result)
  const document = result.document as ConfigurationDocument
  const pools = document.pools.map(({ name }, at) => ({
    name,
    members: [{ name: 'a', address: '127.0.0.1', port: servers[at % servers.length] }],
  }))
  pools.push({ name: 'refusing-login', members: [{ name: 'a', address: '127.0.0.1', port: loginPort }] })
  const forward = document.authProviders?.forward?.map((one) => ({ ...one, pool: 'refusing-login' }))
  const listeners = []
  for (const one of document.listeners.filter(({ protocol = 'http' }) => protocol.startsWith('http'))) {
    const tls = one.tls && { certificates: ['all'] }
    listeners.push({ ...one, address: '127.0.0.1', port: await freePort(), tls, proxyProtocol: undefined })
  }
  return { ...document, pools, listeners, authProviders: { ...document.authProviders, forward } }
}

test('the exposure table of each imported file agrees with real requests', async (t) => {
  t.timeout(300_000)
  const stage = await Stage.start(t)
  const login = await Backend.start((socket) => socket.write('HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n'))
  t.teardown(() => login.close())
  const wrong: string[] = []
  for (const file of globSync('*.{cfg,conf}', { cwd: folder }).sort()) {
    const document = await documentOf(file, stage, login.port)
    if (document.listeners.length === 0) continue
    stage.visitors.close()
    await stage.change('PUT', '/config', { haechi: 1 })
    await stage.change('PUT', '/config', document)
    const { requests, differences } = await checkExposure(stage)
    t.log([`${file}: ${differences.length} of ${requests} requests differ`, ...differences.slice(0, 12)].join('\n'))
    if (differences.length > 0) wrong.push(file)
  }
  t.deepEqual(wrong, [])
})
