/** Tests that the support bundle has the diagnostic data, and none of the secrets that the test plants. */
import 'reflect-metadata'
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { extract } from 'tar-stream'
import { setDataDirectory } from '../../../base/disk/disk.ts'
import { setStorageStalled } from '../../../base/threads/storage-flag.ts'
import { makeCertificate } from '../../../traffic/certificates/testing/chain.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, problemOf, putConfig, test } from '../../testing/api.ts'

async function filesOf(archive: Buffer): Promise<Map<string, string>> {
  const files = new Map<string, string>()
  const unpack = extract()
  Readable.from([archive]).pipe(createGunzip()).pipe(unpack)
  for await (const entry of unpack) {
    const pieces: Buffer[] = []
    for await (const piece of entry) pieces.push(piece as Buffer)
    files.set(entry.header.name.replace(/^[^/]+\//, ''), Buffer.concat(pieces).toString())
  }
  return files
}

test('the support bundle has state, configuration and logs, and no secret that is planted anywhere', async (t) => {
  const world = t.context
  const caKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
    type: 'pkcs8',
    format: 'pem',
  }) as string
  writeFileSync(join(world.directory, 'ca.key'), caKey)
  await world.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support: ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' })),
  })
  const token = await world.token('administrator')
  const [before, site] = [await makeCertificate('before'), await makeCertificate('site')]
  for (const { pem, keyPem } of [before, site])
    await call(world.api, 'PUT', '/certificates/site', { body: { certificate: pem, key: keyPem }, token })
  /** A different secret for each location. None may appear in the bundle. */
  const planted = {
    webhook: 'T0K3N-in-webhook-path',
    signing: 'signing"secret\\1',
    mail: 'mail-password-2',
    bgp: 'bgp-password-3',
    set: 'Bearer-for-members-4',
    match: 'key-of-clients-5',
    probe: 'probe-header-6',
    send: 'AUTH redis-password-7',
    path: 'token=probe-query-8',
    cookie: 'cookie-value-9',
    old: 'old-header-value-10',
    query: 'access-query-11',
    session: world.node.sessionKey,
    key: site.keyPem.split('\n')[1]!,
    replacedKey: before.keyPem.split('\n')[1]!,
    ca: caKey.split('\n')[1]!,
    bearer: token,
    hash: world.node.state().user('anna')!.passwordHash.split('$').at(-1)!,
  }
  const document = (set: string) => ({
    haechi: 1,
    vips: [{ name: 'main', address: '192.0.2.100', mode: 'active-active' }],
    bgp: {
      localAs: 65001,
      neighbors: [{ name: 'r1', address: '192.0.2.254', remoteAs: 65000, password: planted.bgp }],
    },
    pools: [
      {
        name: 'web',
        members: [{ name: 'a', address: '192.0.2.10', port: 8080 }],
        healthCheck: {
          type: 'http',
          path: `/ready?${planted.path}`,
          headers: [{ name: 'authorization', value: planted.probe }],
        },
      },
      { name: 'cache', members: [], healthCheck: { type: 'tcp', send: planted.send, expect: '+OK' } },
    ],
    listeners: [
      {
        name: 'front',
        address: '127.0.0.1',
        port: 8080,
        protocol: 'http',
        pool: 'web',
        routes: [
          {
            name: 'partners',
            pool: 'web',
            match: {
              headers: [{ name: 'x-api-key', equals: planted.match }],
              cookies: [{ name: 'sid', equals: planted.cookie }],
            },
            headers: { setRequest: [{ name: 'authorization', value: set }] },
          },
        ],
      },
    ],
    alarms: {
      webhooks: [{ name: 'chat', url: `https://chat.example.org/hooks/${planted.webhook}`, secret: planted.signing }],
      mail: [
        {
          name: 'mail',
          to: ['ops@example.org'],
          from: 'haechi@example.org',
          host: 'mail.example.org',
          port: 587,
          user: 'haechi',
          password: planted.mail,
        },
      ],
    },
  })
  for (const [at, set] of [planted.old, planted.set].entries()) {
    const answer = await putConfig(world, document(set), `"${at + 1}"`, 'administrator', {})
    t.is(answer.status, 200, answer.text)
  }
  // Secrets also end up in free text by mistake.
  for (const [name, secret] of Object.entries(planted)) {
    // Without their context, these values cannot be recognized as secrets.
    if (['hash', 'key', 'replacedKey', 'ca', 'query'].includes(name)) continue
    await world.node.submit({
      kind: 'audit',
      actor: { name: 'kim', from: '', node: 'n1' },
      action: 'alarm.silence',
      detail: `${name}: ${secret}`,
    })
    world.node.logLines.push(JSON.stringify({ level: 'warn', name: 'node', msg: `answered ${secret}`, detail: secret }))
  }
  const own = [
    `password=${'plain-12'}`,
    `{"apiKey":"${'json-13'}"}`,
    `https://kim:${'url-14'}@example.org/`,
    `Authorization: Basic ${'YmFzaWMtMTU='}`,
    caKey,
    world.node.state().user('anna')!.passwordHash,
  ]
  world.node.logLines.push(...own.map((text) => JSON.stringify({ level: 'error', name: 'heart', msg: text })))
  world.node.accessLog = `{"target":"/login?code=${planted.query}&x=1","status":200,"referer":"https://a.example/?${planted.query}"}\n`

  const answer = await fetch(`${world.api.url}/api/v1/support-bundle`, {
    headers: { authorization: `Bearer ${token}` },
  })
  t.is(answer.status, 200)
  t.regex(answer.headers.get('content-disposition')!, /filename="haechi-support-n1-[\dT-]+Z\.tar\.gz"/)
  const files = await filesOf(Buffer.from(await answer.arrayBuffer()))
  for (const name of [
    'README.txt',
    'cluster/status.json',
    'cluster/raft.json',
    'cluster/configuration.yaml',
    'cluster/revisions.json',
    'cluster/audit.jsonl',
    'node/node.log',
    'node/access.log',
    'node/metrics.txt',
    'node/files.txt',
    'machine/kernel.txt',
    'machine/network.txt',
    'machine/nftables.txt',
    'machine/journal.txt',
    'machine/kernel-log.txt',
  ]) {
    t.true((files.get(name)?.length ?? 0) > 20, name)
  }
  const secrets = [
    ...Object.entries(planted),
    ...['plain-12', 'json-13', 'url-14', 'YmFzaWMtMTU='].map((text) => [text, text] as const),
  ]
  for (const [file, text] of files) {
    for (const [name, secret] of secrets)
      for (const spelling of [secret, JSON.stringify(secret).slice(1, -1)])
        t.false(text.includes(spelling), `${name} is in ${file}`)
    t.notRegex(text, /PRIVATE KEY-----\s*\w|sealed:\w|argon2id\$/, file)
  }
  // The redacted files are still useful.
  t.regex(files.get('cluster/configuration.yaml')!, /url: "https:\/\/chat\.example\.org\/\[removed\]"/)
  t.regex(files.get('cluster/configuration.yaml')!, /name: x-api-key\n\s+equals: "?\[removed\]/)
  t.regex(files.get('node/access.log')!, /"target":"\/login\?…","status":200/)
  t.regex(files.get('cluster/revisions.json')!, /changed listeners\/front\/routes\/partners\/headers/)
  t.like(JSON.parse(files.get('cluster/certificates.json')!), [
    { name: 'site', certificates: [{ subject: 'CN=site' }], replaced: { certificates: [{ subject: 'CN=before' }] } },
  ])
  t.is((JSON.parse(files.get('cluster/status.json')!) as { self: string }).self, 'n1')

  problemOf(
    t,
    await call(world.api, 'GET', '/support-bundle', { token: await world.token('operator') }),
    403,
    'forbidden',
  )
})

test('an aborted download of the support bundle does not block the next one', async (t) => {
  const world = t.context
  const token = await world.token('administrator')
  world.node.logLines = Array.from({ length: 60_000 }, (_, at) =>
    JSON.stringify({ level: 'info', name: 'node', msg: `line ${at} ${Math.random()}` }),
  )
  const abort = new AbortController()
  const answer = await fetch(`${world.api.url}/api/v1/support-bundle`, {
    headers: { authorization: `Bearer ${token}` },
    signal: abort.signal,
  })
  await answer.body!.getReader().read()
  abort.abort()
  for (;;) {
    const next = await fetch(`${world.api.url}/api/v1/support-bundle`, {
      headers: { authorization: `Bearer ${token}` },
    })
    if (next.status === 200) {
      t.true((await next.arrayBuffer()).byteLength > 1000)
      return
    }
    t.is(next.status, 503)
    await next.arrayBuffer()
  }
})

test('on a stalled disk, the request for a support bundle gets 503', async (t) => {
  const world = t.context
  const token = await world.token('administrator')
  setDataDirectory(world.directory)
  setStorageStalled(true)
  t.teardown(() => setStorageStalled(false))
  const { detail } = problemOf(t, await call(world.api, 'GET', '/support-bundle', { token }), 503, 'not-ready')
  t.regex(detail, /storage of this node is stalled/)
})

test('bug: a large status stays valid JSON, while a long log loses its beginning', async (t) => {
  const { api, node } = t.context
  const lines = Array.from({ length: 100_000 }, (_, at) => `${at} ${'word '.repeat(14)}`)
  const overviewInSlices = node.overviewInSlices.bind(node)
  node.overviewInSlices = async (history) => ({ ...(await overviewInSlices(history)), lines })
  node.logLines = lines
  const headers = { authorization: `Bearer ${await t.context.token('administrator')}` }
  const response = await fetch(`${api.url}/api/v1/support-bundle`, { headers })
  const files = await filesOf(Buffer.from(await response.arrayBuffer()))
  t.is(JSON.parse(files.get('cluster/status.json')).lines.length, lines.length)
  t.is(files.get('node/node.log').length, 6 * 1024 * 1024)
})
