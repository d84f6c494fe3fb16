/** Refusals are explained on the other node after the holder has lost power. Needs root. */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import type { Explanation, RefusalsView } from '../../node/features/explain/api-schemas.ts'
import type { WafEventsView, WafStatusView } from '../../node/features/waf/api-schemas.ts'
import { hasWaf } from '../../node/features/waf/service/testing.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { seedDocument } from '../lab/cluster.ts'
import { createLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const whyNoWaf = hasWaf ? '' : 'needs libmodsecurity3, modsecurity-crs'
const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl') || whyNoWaf)
const timeoutMs = 90_000

onLab('a 403 by the WAF, a 429, a 401 and a 502 are explained after the holder has lost power', async (t) => {
  t.timeout(400_000)
  const lab = await createLab({ name: `x${randomBytes(4).toString('hex')}`, kind: 'pair' })
  t.teardown(() => lab.destroy())
  await lab.startCluster()
  const base = seedDocument(lab)
  const members = base.pools[0].members.map((member) => ({ ...member, port: 9 }))
  const route = (name: string, more: object): object => ({ name, paths: [`/${name}`], pool: 'web', ...more })
  const routes = [
    route('waf', { waf: { mode: 'block', inspectionTimeout: '10s' }, rateLimit: { requests: 100, per: '1s' } }),
    route('limited', { rateLimit: { requests: 1, per: '1h' } }),
    route('staff', { auth: { provider: 'staff' } }),
    route('broken', { pool: 'broken' }),
    route('flood', { pool: undefined, respond: { status: 403 } }),
  ]
  const document = {
    ...base,
    wafEngine: { processes: 1 },
    authProviders: { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'example-only-password' }] }] },
    pools: [...base.pools, { name: 'broken', members, healthCheck: { type: 'none' } }],
    listeners: [{ ...base.listeners[0], name: 'front', port: 8080, routes }],
  }
  const revision = await lab.cluster.apply(document, lab.node('node1'))
  const engines = async () => (await lab.node('node1').get<WafStatusView>('/waf')).ruleSets
  await waitFor('the WAF', async () => (await engines()).filter(({ state }) => state === 'ready').length === 2, {
    timeoutMs,
  })
  const holder = lab.node((await lab.waitHealthy(timeoutMs)).holder)
  const other = lab.node(holder.name === 'node1' ? 'node2' : 'node1')
  const request = async (path: string): Promise<string> => {
    const argv = ['curl', '-si', '-u', 'kim:secret', '-H', 'Host: shop.test', `http://${lab.plan.vip}:8080${path}`]
    return (await lab.host('client').exec(argv)).stdout.match(/(?<=X-Haechi-Reference: )\w+/g)!.at(-1)!
  }
  const ids: string[] = []
  for (const path of ['/waf?q=%3Cscript%3Esecret%3C/script%3E', '/limited?[1-2]', '/staff', '/broken?key=secret'])
    ids.push(await request(path))
  const lastOfFlood = await request('/flood?[1-2000]')

  await holder.linkDown()
  holder.kill9Tree()

  const explain = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await other.host.exec(other.command('explain', '--dir', other.directory, ...args))
    t.is(code, 0, stderr)
    t.log(stdout)
    t.notRegex(stdout, /secret/)
    return stdout
  }
  const texts = [
    /^403 waf-blocked .*941100 .*\(arg:q\).*rateLimit +passed.*waf +refused +listeners\/front\/routes\/waf\/waf/s,
    /^429 rate-limited .*routes\/limited\/rateLimit \(requests: 1, per: 1h\)/s,
    /^401 auth-required .*The credentials were wrong.*provider: staff/s,
    /^502 member-connect-failed .*pools\/broken\/members.*GET shop.test\/broken\n(.*:9 .*ECONNREFUSED){2}/s,
  ]
  for (const [i, id] of ids.entries()) {
    t.regex(await explain(id), texts[i]!)
    const record = { revision, client: lab.host('client').address }
    t.like(await other.get<Explanation>(`/refusals/${id}`), { node: holder.name, record })
  }
  t.regex(await explain(lastOfFlood), new RegExp(`^403 fixed-response at .* on ${holder.name}\n`))
  const minute = new Date((await other.get<Explanation>(`/refusals/${ids[2]}`)).time).toTimeString().slice(0, 5)
  t.deepEqual((await explain('--at', minute, '--status', '401')).match(/[0-9a-f]{32}/g), [ids[2]])
  t.like(await other.get<WafEventsView>('/waf/events'), { events: [{ node: holder.name, path: '/waf' }] })

  await holder.linkUp()
  await holder.start()
  await lab.waitHealthy(timeoutMs)
  const hasAll = async (): Promise<boolean> => {
    const { refusals } = await holder.get<RefusalsView>('/refusals?limit=1000')
    const { events } = await holder.get<WafEventsView>('/waf/events')
    return events.length > 0 && ids.every((id) => refusals.some((refusal) => refusal.id === id))
  }
  await waitFor('the restarted node to catch up', hasAll, { timeoutMs })
  for (const node of [holder, other]) t.is((await node.get<WafEventsView>('/waf/events')).events.length, 1)
})
