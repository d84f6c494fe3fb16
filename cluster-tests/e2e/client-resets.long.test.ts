/** Waiting clients after a power-off: Chromium, active-active, clients behind NAT, and the drill. Needs root. */
import { createHash, X509Certificate } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import type { DrillStarted, DrillsView } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { describe } from '../lab/cluster.ts'
import { waitFor } from '../lab/wait.ts'
import { whyNoBrowser } from './browser.ts'
import {
  knows,
  metric,
  resetByPowerOff,
  startSite,
  startWaiter,
  timeoutMs,
  waitByCurl,
  waitByQuic,
} from './waiting-site.ts'
import { demand } from '../../testing/demands.ts'
import { logTime } from '../../testing/logged-times.ts'

demand('real-timing')

const whyNot = whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl', 'gtlsclient') || whyNoHttp3()
const onLab = skipIf(test.serial, whyNot)
const withBrowser = skipIf(test.serial, whyNot || whyNoBrowser())
const onRoutedLab = skipIf(test.serial, whyNot || whyNoPrograms('bird', 'setpriv'))

async function holderAndOther(lab) {
  const { holder } = await lab.waitHealthy(timeoutMs)
  return [lab.node(holder), lab.node(holder === 'node1' ? 'node2' : 'node1')]
}

for (const protocol of ['http/1.1', 'h2', 'h3']) {
  withBrowser(`an EventSource in Chromium receives events again after a power-off, over ${protocol}`, async (t) => {
    const { lab, chain } = await startSite(t)
    const [holder, other] = await holderAndOther(lab)
    const key = new X509Certificate(chain).publicKey.export({ type: 'spki', format: 'der' })
    const options = [
      `--host-resolver-rules=MAP local.test ${lab.plan.vip}`,
      `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`,
      ...(protocol === 'h3' ? ['--enable-quic', '--origin-to-force-quic-on=local.test:443'] : []),
    ]
    const origin = protocol === 'http/1.1' ? 'http://local.test:8080/' : 'https://local.test/'
    const argv = [process.execPath, 'cluster-tests/e2e/event-source-client.ts', origin, ...options]
    const browser = await startWaiter(lab.host('client'), argv, /^event /m)
    const events = () => browser.output().match(/^event /gm).length
    t.true(browser.output().includes(`protocol ${protocol}\n`), browser.output())
    await waitFor('the report', async () => (await metric(other, 'haechi_peer_connections{')) > 0, { timeoutMs })
    await delay(1000)
    t.is(events(), 1)

    const faultMs = performance.now()
    await holder.linkDown()
    holder.kill9Tree()
    await waitFor('the next event', () => events() > 1 || browser.output(), { timeoutMs: 10_000, everyMs: 5 })
    logTime(t, `next event over ${protocol}`, performance.now() - faultMs)
  })
}

onRoutedLab('active-active: the clients of a dead node are reset, also behind NAT, and no others', async (t) => {
  const { lab } = await startSite(t, { kind: 'routed' })
  const [router, outside] = [lab.host('router'), lab.host('outside')]
  const [dead, survivor] = [lab.node('node1'), lab.node('node2')]
  const run = async (command) => t.like(await router.exec(['sh', '-ec', command]), { code: 0 })
  const { vip } = lab.plan
  // These routes take precedence over those from BGP. Clients from port 40000 are translated, and follow their own
  // table.
  await run(`
    ip route replace ${vip} via ${dead.host.address} metric 1
    ip route add ${vip} via ${survivor.host.address} table 7
    ip rule add ipproto tcp sport 41000 table 7
    nft 'add table ip home; add chain ip home out { type nat hook postrouting priority 100; }'
    nft 'add rule ip home out tcp sport 40000 masquerade'`)
  const origin = `http://${vip}:8080`
  const lost = await Promise.all([waitByCurl(outside, origin), waitByQuic(outside, vip)])
  const translated = await waitByCurl(outside, origin, '--local-port', '40000')
  const kept = await waitByCurl(outside, origin, '--local-port', '41000')
  await knows(survivor, dead, 3)
  await knows(dead, survivor, 1)
  await delay(500)

  await run(`ip route del ${vip} via ${dead.host.address} metric 1`)
  await resetByPowerOff(dead, [...lost, translated])
  const firstMs = Math.min(...lost.map((one) => one.endedMs()))
  t.log(`behind NAT: ${Math.round(translated.endedMs() - firstMs)} ms after the first`)
  t.regex(lost[0].output(), /Connection reset by peer/)
  t.regex(lost[1].output(), /pkt rx .* SR token=/)
  t.regex(translated.output(), /Connection reset by peer/)
  t.is(kept.endedMs(), undefined)
  t.is(await metric(lab.node('node3'), 'haechi_client_reset_packets_total'), 0)
})

onLab('a QUIC client that has changed its port and connection id is reset, with a virtual MAC address', async (t) => {
  const { lab } = await startSite(t, { vips: { front: { virtualMac: 77 } } })
  const [holder, other] = await holderAndOther(lab)
  const client = lab.host('client')
  const moved = await waitByQuic(client, lab.plan.vip, '--change-local-addr=300ms', '--delay-stream=1s')
  const tcp = await waitByCurl(client, `http://${lab.plan.vip}:8080`)
  await waitFor('the migration', async () => (await metric(holder, 'haechi_listener_quic_migrations_total')) > 0, {
    timeoutMs,
  })
  await knows(other, holder, 2)
  await delay(1000)
  t.log(`reset after ${await resetByPowerOff(holder, [moved, tcp])} ms`)
  t.regex(moved.output(), /pkt rx .* SR token=/)
  t.is(await metric(other, 'haechi_listener_quic_stateless_resets_total'), 0, 'the client sent nothing')
})

onLab('a drill of the cluster reports when a waiting client was reset', async (t) => {
  const { lab } = await startSite(t)
  const node = lab.node('node1')
  const begin = async () => {
    const { status, body } = await node.api<DrillStarted>('POST', '/drills', { drill: 'data-plane-freeze' })
    return status === 202 ? body : describe(body)
  }
  const { id } = await waitFor('the drill', begin, { timeoutMs })
  const find = () =>
    node.get<DrillsView>('/drills').then(({ reports }) => reports.find((report) => report.id === id), String)
  const report = await waitFor('the report', find, { timeoutMs })
  t.is(report.problem, '')
  t.log(`outage ${report.blackoutMs} ms, reset after ${report.clientResetMs} ms`)
  t.is(typeof report.clientResetMs, 'number')
})
