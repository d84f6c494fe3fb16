/** The Consul source against a real agent, alone and in a real cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import type { DiscoverySource } from '../../node/config/schema/discovery.ts'
import { watchConsul } from '../../node/features/consul/service/consul.ts'
import type { SourceEndpoint } from '../../node/traffic/discovery/source/source.ts'
import type { Server } from '../../node/base/http-client/request.ts'
import { until } from '../e2e/dev-cluster.ts'
import { consulProgram, powerlessToken, readToken, startConsul } from './consul.ts'
import { scratchDirectory, testWith } from './programs.ts'
import { checkConsulCluster } from './consul-cluster.ts'

const test = testWith(consulProgram)

test('the source follows tags, health, weights and maintenance, over TLS and with ACLs', async (t) => {
  const host = '127.19.8.5'
  const authority = await makeCertificate('Consul CA', { ca: true })
  const leaf = await makeCertificate('consul', { issuer: authority, names: [host] })
  const [certificateFile, keyFile] = ['cert.pem', 'key.pem'].map((name) => join(scratchDirectory(t), name))
  writeFileSync(certificateFile!, leaf.pem)
  writeFileSync(keyFile!, leaf.key.export({ type: 'pkcs8', format: 'pem' }))
  const tls = ['ports { https = 8501 }', `cert_file = "${certificateFile}"`, `key_file = "${keyFile}"`]
  const consul = await startConsul(t, host, tls)
  const stopped = new AbortController()
  t.teardown(() => stopped.abort())
  /** Starts a source. Returns a function that waits until its last report or failure matches. */
  const watch = (settings: Partial<DiscoverySource>, server: Partial<Server> = {}, datacenter = 'dc1') => {
    let last = 'nothing yet'
    const url = `https://${host}:8501`
    watchConsul({
      pool: 'web',
      settings: { name: 'app', type: 'consul', service: 'web', weight: 1, state: 'enabled', ...settings },
      connection: { name: 'main', url, datacenter },
      server: { url, token: readToken, ca: authority.pem, ...server },
      signal: stopped.signal,
      log: () => undefined,
      fail: ({ text }) => (last = text),
      report: (endpoints, problem) => {
        const texts = (endpoints as SourceEndpoint[]).map(
          ({ address, port, weight, draining }) => `${address}:${port} ${draining === true ? 'draining' : weight}`,
        )
        last = [...texts.toSorted(), ...(problem === undefined ? [] : [problem.text])].join(', ')
      },
    }).catch(({ message }: Error) => (last = message))
    return async (wanted: string | RegExp): Promise<void> => {
      const matches = async () => (typeof wanted === 'string' ? last === wanted : wanted.test(last))
      t.true(await until('the report', matches).catch(() => false), `expected ${wanted}, got ${last}`)
    }
  }

  const Check = { TTL: '1h', Status: 'passing' }
  await consul.register('a', { Port: 81, Tags: ['v2', 'blue'], Weights: { Passing: 10, Warning: 3 }, Check })
  await consul.register('b', { Address: '127.19.8.12', Port: 82, Tags: ['v2'] })
  const [standard, passing, any] = [watch({}), watch({ health: 'passing' }), watch({ health: 'any' })]
  const b = '127.19.8.12:82 1'
  await standard(`${b}, ${host}:81 10`)
  await watch({ tags: ['v2', 'blue'], catalogWeights: false })(`${host}:81 1`)
  await watch({}, { token: powerlessToken })('')
  await watch({}, { token: 'unknown' })(/status 403: ACL not found/)
  await watch({}, { ca: undefined })(/failed: .*certificate/)
  await watch({}, {}, 'elsewhere')(/status 500: No path to datacenter/)

  await consul.put('/agent/check/warn/service:a')
  await standard(`${b}, ${host}:81 3`)
  await passing(b)
  await consul.put('/agent/check/fail/service:a')
  await standard(b)
  await any(`${b}, ${host}:81 3`)
  await consul.put('/agent/service/maintenance/a?enable=true')
  await any(`${b}, ${host}:81 draining`)
  await consul.register('c', { Address: 'app.internal', Port: 83 })
  await any(/:82 1, .*instance agent\/c is not used: its address "app.internal" is not an IP address/)
  await consul.put('/agent/maintenance?enable=true')
  await standard(`127.19.8.12:82 draining, ${host}:81 draining`)
})

test('a cluster follows Consul without a failed request, and keeps its members while Consul is down', async (t) => {
  await checkConsulCluster(t)
})
