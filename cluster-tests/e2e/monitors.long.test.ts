/** Synthetic monitors through a real VIP: their alarms, the node that runs them, and their totals across failures. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import test from 'ava'
import { parse } from 'yaml'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import type { MonitorView } from '../../node/features/monitors/api-schemas.ts'
import type { ClusterOverview } from '../../node/observe/schemas.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import type { LabNode } from '../lab/cluster.ts'
import { createLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'ss', 'curl'))
const example = parse(readFileSync(new URL('../../docs/examples/monitors.yaml', import.meta.url), 'utf8'))
const shop = new URL('../../node/features/monitors/testing/shop.ts', import.meta.url)
const patience = { timeoutMs: 150_000, everyMs: 500 }

function viewWhen(node: LabNode, what: string, holds: (view: MonitorView) => boolean): Promise<MonitorView> {
  const look = async (): Promise<MonitorView | string> => {
    const [view] = await node.get<MonitorView[]>('/monitors').catch(() => [])
    return view !== undefined && holds(view) ? view : JSON.stringify(view?.last ?? null)
  }
  return waitFor(what, look, patience)
}

onLab('the standby finds a wrong certificate and a broken login while all members are healthy', async (t) => {
  t.timeout(600_000)
  const lab = await createLab({ name: `m${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  const member = lab.host('backend1')
  member.spawn([process.execPath, '-e', `import('${shop.href}').then((shop) => shop.createShop().listen(8001))`])
  await lab.startCluster()
  const first = lab.node('node1')
  const ca = await makeCertificate('Test CA', { ca: true })
  await first.api('PUT', '/certificates/ca', { kind: 'authority', certificates: ca.pem })
  for (const name of ['shop', 'other']) {
    const { pem, keyPem } = await makeCertificate(name, { issuer: ca, names: [`${name}.test`] })
    t.is((await first.api('PUT', `/certificates/${name}`, { certificate: pem, key: keyPem })).status, 201)
  }
  const members = [{ name: 'one', address: member.address, port: 8001 }]
  const serve = (certificate: string, name = 'login'): Promise<number> =>
    lab.cluster.apply(
      {
        haechi: 1,
        vips: [{ name: 'front', address: lab.plan.vip, prefixLength: 24 }],
        pools: [{ name: 'web', members, healthCheck: { type: 'http', path: '/', interval: '1s', rise: 1 } }],
        listeners: [
          {
            name: 'front',
            vip: 'front',
            port: 443,
            protocol: 'https',
            pool: 'web',
            tls: { certificates: [certificate] },
          },
        ],
        monitors: [
          { ...example.monitors[1], name, url: 'https://shop.test/login', authority: 'ca', interval: '10s', fall: 1 },
          { name: 'by-url', url: `https://${lab.plan.vip}/`, verify: false },
          { name: 'console', url: `https://${first.host.address}:8443/`, verify: false, enabled: false },
        ],
      },
      first,
    )
  await serve('shop')
  const { holder: holderName } = await lab.waitHealthy(patience.timeoutMs)
  const standbyName = holderName === 'node1' ? 'node2' : 'node1'
  const [holder, standby] = [lab.node(holderName), lab.node(standbyName)]
  const run = async (name: string): Promise<unknown> => (await holder.api('POST', `/monitors/${name}/run`)).body
  const alarmSays = async (cause: string): Promise<void> => {
    await waitFor(
      cause,
      async () => {
        const alarms = JSON.stringify(await holder.get('/alarms'))
        t.notRegex(alarms, /Private diagnostics|sesame/)
        return (alarms.includes('monitor-failing') && alarms.includes(cause)) || alarms
      },
      patience,
    )
    t.like((await holder.get<ClusterOverview>('/status')).pools, [{ members: [{ health: 'up' }] }])
  }

  const onStandby = { state: 'passed', node: standbyName, onHolder: false }
  t.like((await viewWhen(holder, 'a scheduled run', ({ state }) => state === 'passed')).last, onStandby)
  t.like(await run('by-url'), onStandby)
  t.regex(JSON.stringify(await run('console')), /blockedAddress/)
  t.notRegex(JSON.stringify(await holder.get('/config')), /sesame/)

  await serve('other')
  await alarmSays('Step 1: the certificate does not match the host name')
  await serve('shop')
  await viewWhen(holder, 'the recovery', ({ state }) => state === 'passed')
  await member.exec(['curl', '-s', '127.0.0.1:8001/break'])
  await alarmSays('Step 2: the response does not contain “Sign out”')
  t.regex(await holder.get<string>('/metrics'), /haechi_monitor_up\{monitor="login"\} 0/)
  await member.exec(['curl', '-s', '127.0.0.1:8001/repair'])
  const before = (await viewWhen(holder, 'the repair', ({ state }) => state === 'passed')).availability
  t.false(before.meetsTarget)

  holder.kill9Tree()
  const alone = await viewWhen(
    standby,
    'a run on the only node',
    ({ last }) => last?.onHolder === true && last.state === 'passed',
  )
  t.true(alone.availability.downMs >= before.downMs)
  await holder.start()
  await viewWhen(holder, 'the totals on the restarted node', ({ availability }) => availability.downMs >= before.downMs)

  await serve('shop', 'sign-in')
  await viewWhen(
    standby,
    'the totals under the new name',
    ({ name, availability }) => name === 'sign-in' && availability.downMs >= before.downMs,
  )
})
