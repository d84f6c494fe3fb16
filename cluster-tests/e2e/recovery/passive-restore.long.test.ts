/** A backup is restored beside the original, with real VIPs and a mock of each service that the configuration names. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import anyTest from 'ava'
import { demand } from '../../../testing/demands.ts'
import { untilWith } from '../../../testing/until.ts'
import { Hosts, whyNoHosts } from '../../../vip/testing/hosts.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from '../loopback-cluster.ts'

demand('whole-core')
const test = skipIf(anyTest.serial, await whyNoHosts('nft', 'bird', 'snmpd', 'curl'))
const until = untilWith({ timeoutMs: 120_000, everyMs: 250, retriesErrors: true })
const [addresses, host, vip] = [{ a: '10.77.0.1', b: '10.77.0.2' }, '10.77.0.3', '10.77.0.100']
const names = 'member webhook mail alarmSyslog syslog traces traps bucket acme consul kubernetes monitor keys site list'
const ports = { bgp: 179, ...Object.fromEntries(names.split(' ').map((name, at) => [name, 9000 + at])) }
const url = (name, scheme = 'http') => `${scheme}://${host}:${ports[name]}`
const passphrase = 'a passphrase of some length, and more'
const heartbeatInterval = '1m'

const document = {
  haechi: 1,
  vips: [
    { name: 'main', address: vip, prefixLength: 24 },
    { name: 'routed', address: '10.78.0.1', mode: 'active-active' },
  ],
  bgp: { localAs: 65_001, neighbors: [{ name: 'router', address: host, remoteAs: 65_000 }] },
  listeners: [{ name: 'web', vip: 'main', port: 80, pool: 'web', trace: { sample: 100 } }],
  pools: [
    { name: 'web', members: [{ name: 'one', address: host, port: ports.member }] },
    { name: 'db', balance: 'single-active', members: [{ name: 'one', address: host, port: ports.member }] },
    { name: 'found', discover: [{ name: 'shop', type: 'consul', connection: 'consul', service: 'shop' }] },
  ],
  discovery: {
    consul: [{ name: 'consul', url: url('consul') }],
    kubernetes: [
      {
        name: 'prod',
        url: url('kubernetes', 'https'),
        token: 'token',
        controller: { addressPool: ['10.77.0.110-10.77.0.119'] },
      },
    ],
  },
  alarms: {
    webhooks: [{ name: 'chat', url: url('webhook'), heartbeatInterval }],
    mail: [{ name: 'mail', host, port: ports.mail, from: 'a@shop.test', to: ['b@shop.test'], heartbeatInterval }],
    syslog: [{ name: 'archive', host, port: ports.alarmSyslog, heartbeatInterval }],
  },
  syslog: { collectors: [{ name: 'siem', host, port: ports.syslog, transport: 'tcp', system: true }] },
  tracing: { endpoint: url('traces') },
  snmp: {
    allowedSources: [host],
    community: 'community',
    receivers: [{ address: host, port: ports.traps, community: 'community' }],
  },
  backups: [
    {
      name: 'nightly',
      every: '24h',
      passphrase,
      s3: { endpoint: url('bucket'), bucket: 'backups', accessKeyId: 'KEY', secretAccessKey: 'secret-key' },
    },
  ],
  acme: {
    accounts: [{ name: 'main', directory: url('acme', 'https'), agreeToTerms: true }],
    certificates: [{ name: 'shop', hosts: ['shop.example.test'] }],
  },
  accessLists: [{ name: 'cdn' }],
  listSources: [{ accessList: 'cdn', urls: [url('list', 'https')] }],
  monitors: [{ name: 'home', url: url('monitor') }],
  authProviders: { jwt: [{ name: 'id', issuer: 'id', audiences: ['shop'], jwksUrl: url('keys', 'https') }] },
  gslb: {
    site: 'here',
    secret: passphrase,
    sites: [
      { name: 'here', addresses: [vip] },
      { name: 'there', addresses: [host], port: ports.site },
    ],
  },
}

async function clusterIn(t, hosts, name) {
  const options = { workers: 1 }
  const cluster = new LoopbackCluster(addresses[name], ['node1'], options)
  t.teardown(() => cluster.destroy())
  options.node = join(cluster.directory, 'node')
  writeFileSync(options.node, `#!/bin/sh\nexec ip netns exec ${hosts.namespace(name)} ${process.execPath} "$@"\n`, {
    mode: 0o755,
  })
  await cluster.create()
  await cluster.until('node1', 'it has a configuration', ({ revision }) => revision > 0)
  return cluster
}

test('a copy beside the original sends nothing through a restart of each, and everything once it is activated', async (t) => {
  t.timeout(600_000)
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const contacts = new Set()
  const mocks = hosts.start('client', import.meta.resolve('./mock-services.ts'), ...Object.values(ports).map(String))
  createInterface(mocks.stdout).on('line', (line) => contacts.add(line))
  const contactedBy = (name) => Object.keys(ports).filter((one) => contacts.has(`${ports[one]} ${addresses[name]}`))
  const isServed = async () => (await hosts.in('client', 'curl', '-sfm2', `http://${vip}/`)).code === 0
  const contactsAll = async (name) => {
    const isDone = async () => (await isServed()) && contactedBy(name).length === Object.keys(ports).length
    await until('every service is contacted', isDone).catch(() => undefined)
    t.deepEqual(contactedBy(name), Object.keys(ports))
  }
  const run = async (cluster, ...args) => {
    const { code, output } = await cluster.haechi('node1', ...args)
    t.is(code, 0, output)
    return output
  }
  const [original, copy] = await Promise.all(['a', 'b'].map((name) => clusterIn(t, hosts, name)))
  const [secret, backup] = ['passphrase', 'backup'].map((name) => join(original.directory, name))
  writeFileSync(secret, passphrase)
  const applied = await original.api('node1', 'PUT', '/config', document, { 'if-match': '"1"' })
  t.is(applied.status, 200, JSON.stringify(applied.body))
  await until('the original serves', isServed)
  await run(original, 'backup', backup, '--passphrase-file', secret)

  // This also counts packets to services that have no mock.
  const rule = 'oifname eth0 meta l4proto { tcp, udp } counter'
  await hosts.in('b', 'nft', `table inet sent { chain out { type filter hook output priority 0; ${rule}; }; }`)
  t.regex(
    await run(copy, 'restore', backup, '--passphrase-file', secret, '--yes'),
    /responds on 10.77.0.100[^]*haechi activate/,
  )
  t.regex(await run(copy, 'status'), /Traffic passive/)
  t.regex((await copy.haechi('node1', 'activate', '--yes')).output, /Shut down the original/)
  await contactsAll('a')

  await Promise.all([original, copy].map((cluster) => cluster.kill('node1')))
  await copy.start('node1')
  await copy.until('node1', 'it is passive', ({ quorum, state }) => quorum && state.traffic.state === 'passive')
  t.false(await isServed())
  contacts.clear()
  await original.start('node1')
  await until(
    'the original serves and sends its heartbeat',
    async () => (await isServed()) && contactedBy('a').includes('webhook'),
  )
  t.deepEqual(contactedBy('b'), [])
  t.regex((await hosts.in('b', 'nft', 'list table inet sent')).output, /packets 0 /)
  const { findings } = (await copy.api('node1', 'GET', '/findings')).body
  t.deepEqual(
    findings.filter(({ severity, kind }) => severity !== 'info' && kind !== 'node').map(({ code }) => code),
    ['cluster-passive'],
  )

  await original.stop('node1')
  await run(copy, 'activate', '--yes')
  await contactsAll('b')
})

test('VIPs in use are found by ARP, by neighbour discovery, and by TCP where those prove nothing', async (t) => {
  t.timeout(120_000)
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  hosts.start('client', import.meta.resolve('./mock-services.ts'), '80')
  await until('the mock listens', async () => (await hosts.in('a', 'curl', '-sfm2', `http://${host}/`)).code === 0)
  const unused = Array.from({ length: 1000 }, (_, at) => ({ name: `v${at}`, address: `fd77::1:${at + 1}` }))
  const cases = [
    [true, { address: host }, 81],
    [true, { address: host, interface: 'bond9' }, 81],
    [true, { address: 'fd77::3' }, 81],
    [true, { address: 'fd77::3' }, 81, unused],
    [true, { address: host, mode: 'active-active' }, 80],
    [true, { address: host, detectDuplicates: false }, 80],
    [false, { address: host, detectDuplicates: false }, 81],
    [false, { address: vip }, 80],
    [false, { address: vip, mode: 'active-active' }, 80],
  ]
  const source = `
    import { vipsInUse } from '${import.meta.resolve('../../../node/operations/backup/vips-in-use.ts')}'
    const found = []
    for (const [, vip, port, others = []] of ${JSON.stringify(cases)})
      found.push(await vipsInUse({ vips: [...others, { name: 'main', ...vip }], listeners: [{ vip: 'main', port }] }))
    console.log(JSON.stringify(found))`
  t.deepEqual(
    JSON.parse(await hosts.script('a', source)),
    cases.map(([isUsed, { address }]) => (isUsed ? [address] : [])),
  )
})
