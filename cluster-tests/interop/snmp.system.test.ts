/** A real cluster with snmpd, against snmpwalk, snmptrapd and smilint. The tests share the cluster, and run in order. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import test from 'ava'
import type { NodeView } from '../../node/observe/schemas.ts'
import { findProgram } from '../../testing/find-program.ts'
import { tableExists } from '../../vip/fence/exists.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { fetchOnce } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { agentIs, apply, example, outputOf, root, until, v2c, v3, whyNoSnmp } from './snmp.ts'

const withSnmp = skipIf(test.serial, whyNoSnmp())
const cluster = new LoopbackCluster('127.13.47.1')
const member = createServer((_request, response) => response.end('hello'))
const addresses: Record<string, string> = { node1: '127.0.0.11', node2: '127.0.0.12' }
const agent = addresses['node1']!
const vip = '127.13.47.100'
const strong = {
  name: 'strong',
  authProtocol: 'sha-512',
  authPassword: '-e #auth;',
  privacyProtocol: 'aes-256',
  privacyPassword: '#privacy$',
}
const document = {
  haechi: 1,
  vips: [{ name: 'main', address: vip, prefixLength: 32, interface: 'lo' }],
  pools: [{ name: 'web', members: [{ name: 'one', address: '127.13.47.2', port: 9001 }] }],
  listeners: [{ name: 'front', vip: 'main', port: 8080, pool: 'web' }],
  snmp: {
    ...example,
    users: [...example.users!, strong],
    receivers: [...example.receivers!, { address: '127.0.0.1', user: 'strong' }],
  },
}
const localNode = `${root}.1.1.2.0`
const index = (...names: string[]): string => names.flatMap((name) => [name.length, ...Buffer.from(name)]).join('.')
const get = async (...args: string[]): Promise<string> => (await outputOf('snmpget', '-Oqv', ...args)).trim()
const probe = (...args: string[]): Promise<string> => get('-r0', '-t0.5', ...args, agent, localNode)
const responds = (node: string) =>
  until(`${node} responds`, async () => (await get(...v3, addresses[node]!, localNode)) === `"${node}"`)
const snmpdPid = async (): Promise<number> =>
  Number(/pid=(\d+)/.exec(await outputOf('ss', '-Hulpn', 'src', `${agent}:161`))![1])

async function roles(): Promise<[holder: string, standby: string]> {
  const { vips } = await cluster.until('node1', 'it serves', ({ state }) => state?.traffic.state === 'served')
  return vips[0]!.holder === 'node1' ? ['node1', 'node2'] : ['node2', 'node1']
}

test.after.always(async () => {
  member.close().closeAllConnections()
  await cluster.destroy()
})

withSnmp('a walk by v3 equals the figures of the API', async (t) => {
  t.timeout(300_000)
  await once(member.listen(9001, '127.13.47.2'), 'listening')
  await cluster.create()
  await agentIs(cluster, 'node1', 'off')
  await apply(cluster, 'node1', document)
  for (const node of Object.keys(addresses)) await agentIs(cluster, node, 'running').then(() => responds(node))
  const [holder, standby] = await roles()
  for (let i = 0; i < 7; i++) await until('the VIP responds', () => fetchOnce(`http://${vip}:8080/`))
  const walk = (node: string): Promise<string> => outputOf('snmpwalk', '-On', ...v3, addresses[node]!, root)
  const common = [`3.1.4.${index('main')} = STRING: "${holder}"`, `6.1.7.${index('web', 'one')} = INTEGER: 1`]
  await until('the figures are equal', async () => {
    const nodes = (await cluster.api(holder, 'GET', '/nodes')).body as NodeView[]
    const { listeners, members, services, revisionInForce } = nodes.find(({ id }) => id === holder)!.report!
    const { connectionsTotal, requestsTotal, bytesInTotal, bytesOutTotal, responsesTotal } = listeners[0]!
    const totals = [connectionsTotal, requestsTotal, bytesInTotal, bytesOutTotal, ...responsesTotal]
    const output = await walk(holder)
    const missing = [
      ...common,
      `1.5.0 = Gauge32: ${revisionInForce}`,
      ...totals.map((total, at) => `4.1.${8 + at}.${index('front')} = Counter64: ${total}`),
      `5.1.6.${index('web')} = Counter64: ${services!.find(({ kind }) => kind === 'pool')!.requestsTotal}`,
      `6.1.9.${index('web', 'one')} = Counter64: ${members[0]!.requestsTotal}`,
    ].filter((line) => !output.includes(`${root}.1.${line}\n`))
    if (missing.length > 0) throw new Error(`${missing.join('\n')}\nis not in\n${output}`)
    return requestsTotal >= 7
  })
  const other = await walk(standby)
  for (const line of common) t.true(other.includes(line), other)
  t.is(await get(...v2c, agent, '.1.3.6.1.2.1.1.6.0'), `"${example.location}"`)
})

withSnmp('other sources, other credentials and SET are refused, and no secret is exposed', async (t) => {
  const stranger = '--clientaddr=127.0.0.99'
  const refused = [
    [...v3, stranger],
    [...v2c, stranger],
    ['-v2c', '-cpublic'],
    ['-v2c', '-creplace-traps'],
    [...v2c, '-v1'],
  ]
  for (const output of await Promise.all(refused.map((args) => probe(...args)))) t.regex(output, /Timeout/)
  t.regex(await get(...v3, '-lauthNoPriv', agent, localNode), /authorizationError/)
  for (const args of [v2c, v3]) t.regex(await outputOf('snmpset', ...args, agent, localNode, 's', 'x'), /noAccess/)
  await outputOf('nft', 'delete table inet haechi-snmp-node1')
  await until('the filter is restored', async () => /Timeout/.test(await probe(...v3, stranger)))
  const config = JSON.stringify((await cluster.api('node1', 'GET', '/config')).body)
  t.notRegex(
    config + cluster.wholeLog + readFileSync(`/proc/${await snmpdPid()}/cmdline`, 'utf8'),
    /replace( #|-traps)/,
  )
  t.false(existsSync(join(cluster.directory, 'node1/snmp/snmpd.conf')))
})

withSnmp('snmpd survives other changes, and restarts with the same engine id and the next boot count', async (t) => {
  const boots = async (): Promise<number> => Number(await get(...v3, agent, '.1.3.6.1.6.3.10.2.1.2.0'))
  const before = await boots()
  await apply(cluster, 'node1', { ...document, pools: [{ ...document.pools[0], name: 'a' }, ...document.pools] })
  const poolName = (name: string): Promise<string> => get(...v2c, agent, `${root}.1.5.1.2.${index(name)}`)
  await until('the new pool has a row', async () => (await poolName('a')) === '"a"')
  process.kill(await snmpdPid(), 'SIGKILL')
  await responds('node1')
  t.is(await poolName('web'), '"web"')
  t.is(await boots(), before + 1)
  const engineId = (await get(...v3, agent, '.1.3.6.1.6.3.10.2.1.1.0')).replaceAll(/\W/g, '').toLowerCase()
  t.regex((await cluster.haechi('node1', 'snmp', 'status')).output, new RegExp(`node1 +${agent} +161 +${engineId}`))
})

withSnmp('a failover and its alarm reach an snmptrapd that started after the agents', async (t) => {
  t.timeout(180_000)
  const { agents } = await agentIs(cluster, 'node1', 'running')
  const file = join(cluster.directory, 'receiver.conf')
  const lines = [
    `exactEngineID 0x${example.receivers![0]!.engineId}`,
    'createUser monitor SHA-256 "replace #auth" AES "replace #privacy"',
    ...agents.map(
      ({ engineId }) =>
        `createUser -e 0x${engineId} strong SHA-512 "${strong.authPassword}" AES-256 "${strong.privacyPassword}"`,
    ),
    'authUser log monitor priv',
    'authUser log strong priv',
    'authCommunity log replace-traps',
  ]
  writeFileSync(file, `${lines.join('\n')}\n`)
  const env = { MIBS: '', SNMP_PERSISTENT_DIR: join(cluster.directory, 'receiver') }
  const receiver = spawn(
    findProgram('snmptrapd')!,
    ['-f', '-n', '-X', '-Le', '-On', '-F', '%P %v\n', '-C', '-c', file, '127.0.0.1:162'],
    { env },
  )
  t.teardown(() => void receiver.kill('SIGKILL'))
  let received = ''
  receiver.stderr.on('data', (data: Buffer) => (received += data.toString()))
  const receives = (pattern: string) =>
    until(
      pattern,
      () => new RegExp(pattern).test(received),
      () => received,
    )
  await receives('NET-SNMP version')
  const [holder, standby] = await roles()
  await cluster.kill(holder)
  for (const kind of ['TRAP2, SNMP v2c', 'TRAP2, SNMP v3', 'INFORM, SNMP v3'])
    await receives(`${kind}.*OID: ${root}.0.3\\s.*"main".*"${standby}"`)
  await receives(`OID: ${root}.0.1\\s.*"${holder}"`)

  await apply(cluster, standby, { ...document, snmp: { ...example, users: [strong], receivers: [] } })
  await until('a removed user is refused', async () =>
    /Unknown user/.test(await get(...v3, addresses[standby]!, localNode)),
  )
  // Not `nft list tables`: it competes with the fence's renewals, and its failure would look like a removed table.
  const hasFilter = (): boolean => tableExists('inet', `haechi-snmp-${standby}`)
  await until('the filter exists', hasFilter)
  await apply(cluster, standby, { ...document, snmp: undefined })
  await until('the filter is removed', () => !hasFilter())
  t.is(await outputOf('ss', '-Huln', 'sport', ':161'), '')
})

withSnmp('smilint prints nothing, and the MIB has the OIDs of the agent', async (t) => {
  const file = join(cluster.directory, 'HAECHI-MIB')
  writeFileSync(file, (await cluster.haechi('node1', 'snmp', 'mib')).output)
  // Debian does not package the IETF's base modules.
  const path = `SMIPATH=${join(createRequire(import.meta.url).resolve('net-snmp'), '../lib/mibs')}`
  t.is(await outputOf('env', path, 'smilint', '-l6', file), '')
  t.regex(
    await outputOf('env', path, 'smidump', '-k', '-fidentifiers', file),
    new RegExp(`haechiMemberRequests +column +${root.slice(1)}.1.6.1.9\n`),
  )
})
