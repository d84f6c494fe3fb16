/** Walks the whole MIB of a node with the large site's pools and routes. Certificates are not in the MIB, and are left out. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { members } from '../../node/features/snmp/mib/objects.ts'
import { demand } from '../../testing/demands.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { logTime } from '../../testing/logged-times.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { membersPerPool, siteDocument, siteSize } from '../load/large-site/site.ts'
import { startMembers } from '../load/large-site/traffic.ts'
import { mainThreadMs, stallsOf } from '../load/large-site/usage.ts'
import { agentIs, apply, example, outputOf, root, until, v3, whyNoSnmp } from './snmp.ts'

demand('whole-machine')

skipIf(test.serial, whyNoSnmp())('a walk at the large site returns every member', async (t) => {
  t.timeout(900_000)
  const directory = mkdtempSync(join(tmpdir(), 'haechi-snmp-'))
  const probe = JSON.stringify(join(import.meta.dirname, '../load/large-site/stall-probe.cjs'))
  const env = {
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${probe}`,
    STALL_PROBE_DIRECTORY: directory,
  }
  const cluster = new LoopbackCluster('127.0.0.1', ['node1'], { env })
  const servers = startMembers(directory)
  t.teardown(async () => {
    servers.kill('SIGKILL')
    await cluster.destroy()
    rmSync(directory, { recursive: true, force: true })
  })
  await cluster.create()
  const size = siteSize(1)
  const site = siteDocument(size, '30s')
  const listeners = (site['listeners'] as object[]).map((listener) => ({
    ...listener,
    protocol: 'http',
    tls: undefined,
  }))
  await apply(cluster, 'node1', { ...site, listeners, snmp: { allowedSources: ['127.0.0.1'], users: example.users } })
  await agentIs(cluster, 'node1', 'running')
  await until('the pools have rows', async () =>
    (await outputOf('snmpgetnext', ...v3, '127.0.0.1', `${root}.1.5`)).includes('pool-0'),
  )

  const pid = parseInt(
    readdirSync(directory).find((name) => name.endsWith('.stalls'))!,
    10,
  )
  const [startEpochMs, startCpuMs] = [Date.now(), mainThreadMs(pid)]
  const lines = (await outputOf('snmpbulkwalk', '-On', '-Cr50', '-t10', ...v3, '127.0.0.1', root)).trim().split('\n')
  const stalls = stallsOf(directory, pid).filter(({ endEpochMs, ms }) => endEpochMs - ms >= startEpochMs)
  const longest = (field: 'ms' | 'cpuMs'): number => Math.max(0, ...stalls.map((stall) => stall[field]))
  t.log(
    `${lines.length} values in ${Date.now() - startEpochMs} ms; main thread: ${Math.round(mainThreadMs(pid) - startCpuMs)} ms of CPU`,
  )
  logTime(t, 'longest stall', longest('cpuMs'))
  t.log(`longest stall by the clock: ${longest('ms')} ms`)
  t.is(
    lines.filter((line) => line.startsWith(`${root}.1.6.`)).length,
    size.pools * membersPerPool * members.columns.length,
    lines.at(-1),
  )
})
