import test from 'ava'
import type { HealthCheck } from '../../../../node/api/contract/types.ts'
import { newHealthCheck } from './operations.ts'
import { withProbeType } from './probe.ts'

const http: HealthCheck = {
  ...newHealthCheck(),
  type: 'https',
  path: '/healthz',
  host: 'a.example',
  expectStatus: '200',
  method: 'HEAD',
  sni: 'a.example',
  interval: '5s',
  port: 8081,
}

test('a check that becomes another one keeps nothing that the new one does not look at', (t) => {
  t.deepEqual(withProbeType(http, 'tcp'), { ...newHealthCheck(), interval: '5s', port: 8081 })
  t.deepEqual(withProbeType(http, 'tls'), {
    ...newHealthCheck(),
    type: 'tls',
    sni: 'a.example',
    interval: '5s',
    port: 8081,
  })
  const { sni: _, ...plain } = http
  t.deepEqual(withProbeType(http, 'http'), { ...plain, type: 'http' })
  t.deepEqual(withProbeType({ ...newHealthCheck(), send: 'PING', expect: 'PONG' }, 'http'), {
    ...newHealthCheck(),
    type: 'http',
  })
})

test('a check that is switched off and on again is as it was', (t) => {
  t.deepEqual(withProbeType(withProbeType(http, 'none'), 'https'), http)
})
