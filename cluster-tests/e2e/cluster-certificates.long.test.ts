/** Wrong dates and certificate renewal, with real processes under libfaketime. */
import { execFile, execFileSync } from 'node:child_process'
import { globSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { promisify } from 'node:util'
import test, { type ExecutionContext } from 'ava'
import {
  caFingerprint,
  certificateFingerprint,
  loadCredentials,
  loadIdentity,
} from '../../consensus/identity/identity.ts'
import type { AlarmsView, AuthorityView, JoinToken } from '../../node/api/contract/types.ts'
import { askMember, authorizationFor, jsonOf, memberOf, newChallenge } from '../../node/operations/updates/member.ts'
import { untilWith } from '../../testing/until.ts'
import { fetchOnce } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'
import { cli } from './node-process.ts'

/** Not in 127.0.0.0/8, where the API has no TLS. */
const host = '192.0.2.60'
const ids = ['node1', 'node2', 'witness']
const yearMs = 365 * 86_400_000
const until = untilWith({ everyMs: 200, retriesErrors: true, timeoutMs: 120_000 })
const [library] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1')
const isIsolated = process.getuid?.() === 0 && Object.keys(networkInterfaces()).join() === 'lo'
const missing = library === undefined ? 'needs libfaketime' : isIsolated ? undefined : 'needs a network namespace'

function scenario(
  title: string,
  reason: string | undefined,
  run: (t: ExecutionContext, cluster: LoopbackCluster) => Promise<void>,
): void {
  if (reason !== undefined) return test.serial.skip(`${title} (${reason})`, () => undefined)
  test.serial(title, async (t) => {
    t.timeout(400_000)
    execFileSync('ip', ['address', 'replace', `${host}/32`, 'dev', 'lo'])
    const cluster = new LoopbackCluster(host)
    t.teardown(async () => {
      if (!t.passed) t.log(cluster.log)
      await cluster.destroy()
      execFileSync('ip', ['address', 'delete', `${host}/32`, 'dev', 'lo'])
    })
    await run(t, cluster)
  })
}

function shifted(by: string): NodeJS.ProcessEnv {
  return { LD_PRELOAD: library, FAKETIME: by, FAKETIME_DONT_FAKE_MONOTONIC: '1', FAKETIME_FORCE_MONOTONIC_FIX: '0' }
}

async function haechi(args: readonly string[], env: NodeJS.ProcessEnv = {}, program: string = cli): Promise<string> {
  return (await promisify(execFile)(process.execPath, [program, ...args], { env: { ...process.env, ...env } })).stdout
}

function identityArguments(cluster: LoopbackCluster, id: string): string[] {
  const address = `${host}:${cluster.basePort + 11 + ids.indexOf(id)}`
  const role = id === 'witness' ? ['--role', 'witness'] : ['--api', cluster.apiAddress(id)]
  return ['--dir', join(cluster.directory, id), '--name', id, '--address', address, ...role]
}

function joinToken(cluster: LoopbackCluster, role: string): Promise<string> {
  return until(
    'a join token',
    async () => (await cluster.api<JoinToken>('node1', 'POST', '/nodes/tokens', { role })).body.token,
  )
}

function untilStates(cluster: LoopbackCluster, states: string): Promise<AuthorityView> {
  return until(`the certificates are ${states}`, async () => {
    const { body } = await cluster.api<AuthorityView>('node1', 'GET', '/authority/status')
    return body.nodes.map(({ state }) => state).join() === states && body
  })
}

function untilAlarms(cluster: LoopbackCluster, wanted: string, objects: string): Promise<AlarmsView['present']> {
  return until(`${wanted} names exactly ${objects}`, async () => {
    const { body } = await cluster.api<AlarmsView>('node1', 'GET', '/alarms')
    const found = body.present.filter(({ condition }) => condition === wanted)
    return (
      found
        .map(({ object }) => object)
        .toSorted()
        .join() === objects && found
    )
  })
}

/** The expiry of the certificate at a port, for a client that verifies it in the usual way. */
function servedExpiry(port: number, ca: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, ca }, () => {
      resolve(Date.parse(socket.getPeerCertificate().valid_to))
      socket.destroy()
    }).on('error', reject)
  })
}

async function serveSite(cluster: LoopbackCluster): Promise<() => Promise<boolean>> {
  const file = join(cluster.directory, 'site.json')
  const listeners = [
    { name: 'web', vip: 'main', port: 8080, routes: [{ name: 'all', respond: { status: 200, body: 'hello' } }] },
  ]
  writeFileSync(file, JSON.stringify({ haechi: 1, vips: [{ name: 'main', address: '127.13.60.4' }], listeners }))
  await haechi([
    '--dir',
    join(cluster.directory, 'node1'),
    'config',
    'apply',
    '-f',
    file,
    '--yes',
    '--accept-effect',
    'all',
  ])
  const serves = async (): Promise<boolean> => (await fetchOnce('http://127.13.60.4:8080/')).body === 'hello'
  await until('the site is served', serves)
  return serves
}

scenario(
  'with dates outside the validity of the CA, voters serve, the CLI signs in, and alarms name them',
  missing,
  async (t, cluster) => {
    await cluster.create()
    const serves = await serveSite(cluster)
    const before = await untilStates(cluster, 'current,current,current')
    await Promise.all(ids.map((id) => cluster.kill(id)))
    await cluster.start('node2', { env: shifted('+11y') })
    await cluster.start('witness', { env: shifted('-30d') })
    await until('the two voters with wrong dates serve', serves)
    await cluster.until('node2', 'its API reports a quorum', ({ quorum }) => quorum)
    t.like(await cluster.api('node2', 'POST', '/authority/renew'), { status: 409, body: { code: 'renewal-refused' } })
    await cluster.start('node1')
    t.is((await untilStates(cluster, 'current,current,current')).fingerprint, before.fingerprint)

    const home = { HOME: cluster.directory, XDG_CONFIG_HOME: cluster.directory, HAECHI_PASSWORD: cluster.password }
    const login = [
      'login',
      '--server',
      `https://${cluster.apiAddress('node1')}`,
      '--user',
      'admin',
      '--ca-fingerprint',
      before.fingerprint,
    ]
    await t.throwsAsync(haechi(login, { ...home, ...shifted('-30d') }), {
      message: /signed in; the password has to be changed/,
    })
    // Without the witness's clock, two are left, and either may be wrong.
    await untilAlarms(cluster, 'clock-off', 'node1 node2,witness')
  },
)

scenario(
  'an expired CA renews itself; a renewal on demand fails no request and reaches an absent witness',
  missing,
  async (t, cluster) => {
    const directory = join(cluster.directory, 'node1')
    await haechi(['init', ...identityArguments(cluster, 'node1')], shifted('-11y'))
    const original = loadCredentials(directory)
    await cluster.start('node1')
    await until('the automatic renewal', () => loadCredentials(directory).certificate !== original.certificate)
    t.is(caFingerprint(directory), certificateFingerprint(original.ca))
    const tokens = { node2: await joinToken(cluster, 'node'), witness: await joinToken(cluster, 'witness') }
    t.regex((await cluster.haechi('node1', 'authority', 'renew')).output, /^The CA was renewed until/)
    for (const [id, token] of Object.entries(tokens)) {
      await haechi(
        ['node', 'join', token, ...identityArguments(cluster, id)],
        shifted(id === 'witness' ? '-20y' : '+20y'),
      )
      await cluster.start(id)
      await cluster.until('node1', `${id} votes`, ({ nodes }) => nodes.some((node) => node.id === id && node.voter))
    }
    const serves = await serveSite(cluster)
    await untilStates(cluster, 'current,current,current')
    const { ca } = loadCredentials(directory)
    await cluster.until('node2', 'its API reports a quorum', ({ quorum }) => quorum)

    await cluster.kill('witness')
    const { notAfterEpochMs } = (await cluster.api<AuthorityView>('node2', 'POST', '/authority/renew')).body
    t.true(notAfterEpochMs > Date.now() + 9 * yearMs)
    const present = async (offsets: readonly number[]): Promise<boolean> => {
      t.true(await serves().catch(() => false))
      const expiries = await Promise.all(offsets.map((offset) => servedExpiry(cluster.basePort + offset, ca)))
      return expiries.every((epochMs) => epochMs === notAfterEpochMs)
    }
    await until('the API and cluster ports of both nodes present renewed certificates', () => present([1, 2, 11, 12]))
    await cluster.start('witness')
    await until('the witness presents a renewed certificate', () => present([13]))

    await Promise.all(ids.map((id) => cluster.kill(id)))
    await Promise.all(ids.map((id) => cluster.start(id)))
    await until('the site is served after a power cut', serves)
    await untilStates(cluster, 'current,current,current')
    const peer = { ...loadIdentity(directory), fingerprint: certificateFingerprint(original.certificate) }
    const signed = authorizationFor(newChallenge(0), directory, 'GET', '/')
    t.is(memberOf(signed, 'GET', '/', { voters: [peer], learners: [] }, original.ca, 0), peer)
    await t.notThrowsAsync(
      askMember(join(cluster.directory, 'witness'), peer, 'GET', '/api/v1/updates/challenge').then(jsonOf),
    )
    t.is((await cluster.haechi('node2', 'authority', 'export')).output, loadCredentials(directory).ca)
    t.regex((await cluster.haechi('node1', 'authority')).output, /^witness +current +\d{4}-/m)
    t.is((await cluster.haechi('node1', 'audit')).output.match(/authority\.renew/g)?.length, 3)
    t.regex(
      String((await cluster.api('node1', 'GET', '/metrics')).body),
      /^haechi_cluster_certificate_expiry_seconds\{peer="witness"\} 315\d{6}/m,
    )
  },
)
