import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { createRequest } from '../identity/certificates.ts'
import { initCluster, loadCredentials, signCsr } from '../identity/identity.ts'
import { isLogFile } from './remains.ts'
import { askForReport, fetchAuthorityKey, fetchLogFiles } from './rescue-client.ts'
import { RescueServer } from './rescue-server.ts'

test('only members get the log, and only nodes among them get ca.key', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-rescue-'))
  t.teardown(() => rm(directory, { recursive: true }))
  const a = { id: 'a', role: 'node', address: '127.0.0.1:1', apiAddress: '127.0.0.1:2' } as const
  const identity = await initCluster({ directory, ...a, firstEntries: [] })
  const { ca, certificate: cert, key } = loadCredentials(directory)
  const issue = async (id: string, role: 'node' | 'witness') => {
    const { csrPem, keyPem } = await createRequest(id)
    return { ...(await signCsr(directory, csrPem, { ...a, id, role })), key: keyPem, ca }
  }
  const [node, witness, replaced] = await Promise.all([issue('b', 'node'), issue('w', 'witness'), issue('b', 'node')])
  const status = { isLogRestored: true, membership: { voters: [a, node.peer, witness.peer], learners: [] } }
  const rescue = new RescueServer(directory, identity, ca, () => status as never)
  const server = createServer({ cert, key, ca, requestCert: true, rejectUnauthorized: false }, (request, response) => {
    if (!rescue.handle(request, response)) response.writeHead(401).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const peer = { ...a, address: `127.0.0.1:${(server.address() as AddressInfo).port}` }
  const anonymous = { ca, certificate: '', key: '' }

  t.is(await fetchAuthorityKey(node, [peer]), await readFile(join(directory, 'ca.key'), 'utf8'))
  for (const caller of [witness, replaced, anonymous]) t.is(await fetchAuthorityKey(caller, [peer]), undefined)
  await t.throwsAsync(fetchLogFiles(replaced, peer, join(directory, 'copy')), { message: /403/ })
  t.like(await askForReport(replaced, peer), { generation: 0, membership: undefined })
  t.is(await askForReport(anonymous, peer), 'unreachable')
  t.is(await askForReport(node, { ...peer, fingerprint: node.peer.fingerprint! }), 'unreachable')
  const paths = ['log/snapshots/1', 'ca.key', 'spare/ca.key', 'log/../ca.key', 'log/snapshots/..', 'log/LOCK']
  t.deepEqual(paths.filter(isLogFile), ['log/snapshots/1'])
})
