/** Waiting clients in a lab cluster: a drain leaves them alone, and a failover resets them. Needs root. */
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { describe } from '../lab/cluster.ts'
import { waitFor } from '../lab/wait.ts'
import {
  allEnded,
  knows,
  metric,
  resetByPowerOff,
  startSite,
  timeoutMs,
  waitByCurl,
  waitByQuic,
} from './waiting-site.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl', 'gtlsclient') || whyNoHttp3())

onLab(
  'waiting clients outlive the move of a VIP group, and are reset when a node dies, also in its drain',
  async (t) => {
    const { lab } = await startSite(t, {
      // With this timing a busy machine causes no failover.
      failover: { timing: 'wan', drainTimeout: '5m' },
      vips: { front: { group: 'all' }, front6: { group: 'all' } },
      listeners: [
        { name: 'behind-proxy', vip: 'front', port: 8081, protocol: 'tcp', pool: 'web', proxyProtocol: 'accept' },
        { name: 'wildcard', address: '::', port: 8082, pool: 'web' },
      ],
    })
    const { vip, vip6 } = lab.plan
    const client = lab.host('client')
    const { holder } = await lab.waitHealthy(timeoutMs)
    const [old, next] = [lab.node(holder), lab.node(holder === 'node1' ? 'node2' : 'node1')]
    const drained = await Promise.all([waitByCurl(client, `http://${vip}:8080`), waitByQuic(client, vip6)])
    await knows(next, old, 2)
    const move = async () => {
      const { status, body } = await old.api('POST', '/hand-over?accept=all', { group: 'all', to: next.name })
      return status < 300 || describe(body)
    }
    await waitFor('the move', move, { timeoutMs })
    const hasMoved = async () => {
      const { vips } = await next.get<ClusterOverview>('/status')
      return vips.every((one) => one.holder === next.name && one.draining?.length === 1) || describe(vips)
    }
    await waitFor('the drain', hasMoved, { timeoutMs })

    const waiters = await Promise.all([
      waitByCurl(client, `http://[${vip6}]:8080`),
      waitByCurl(client, `https://${vip}`, '--http2'),
      waitByCurl(client, `http://${vip}:8081`, '--haproxy-protocol'),
      waitByCurl(client, `http://${vip}:8082`),
      waitByQuic(client, vip),
      waitByQuic(client, vip6),
    ])
    await knows(old, next, 6)
    // Until the QUIC clients have sent their last acknowledgement, a packet of theirs could draw the reset.
    await delay(500)
    for (const node of [old, next]) t.is(await metric(node, 'haechi_client_reset_packets_total'), 0)
    t.deepEqual(
      [...drained, ...waiters].filter((one) => one.endedMs() !== undefined).map((one) => one.output()),
      [],
    )

    await resetByPowerOff(old, drained)
    t.deepEqual(
      waiters.filter((one) => one.endedMs() !== undefined).map((one) => one.output()),
      [],
      'the holder’s own clients go on',
    )

    await old.host.reset()
    await old.linkUp()
    await old.start()
    // The node that has started again asks for the list.
    await waitFor('the API', () => metric(old, 'haechi_').then(Boolean, String), { timeoutMs })
    await knows(old, next, 6)
    await lab.waitHealthy(timeoutMs)
    // This leaves a socket in TIME_WAIT, which would absorb the reply to a later tickle ACK.
    const request = 'GET / HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n'
    await client.exec(['bash', '-c', `exec 3<>/dev/tcp/${vip}/8080; printf '${request}' >&3; cat <&3`])
    const lingers = async () =>
      (await next.host.exec(['ss', '-Htn', 'state', 'time-wait', 'sport = :8080'])).stdout !== ''
    await waitFor('TIME_WAIT', lingers, { timeoutMs })
    // A frozen holder is replaced too. When it resumes, it closes its ends and their member connections.
    next.freezeTree()
    await allEnded(waiters)
    next.thaw()
    const sockets = async () =>
      (await next.host.exec(['ss', '-Htn', 'state', 'connected', 'sport = :443 or sport = :8080'])).stdout || true
    await waitFor('the end of its sockets', sockets, { timeoutMs: 20_000 })
    await waitFor('the end of its requests', async () => (await metric(next, 'haechi_member_active{')) === 0, {
      timeoutMs: 20_000,
    })
    t.is(await metric(old, 'haechi_listener_quic_stateless_resets_total'), 0, 'the QUIC clients sent nothing')
    for (const one of [...drained, ...waiters])
      t.regex(one.output(), one.name.startsWith('curl') ? /Connection reset by peer/ : /pkt rx .* SR token=/, one.name)
  },
)
