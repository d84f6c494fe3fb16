/** Every spelling of a protected path that a real server serves must be denied or refused by Haechi. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { freePort } from '../../../testing/ports.ts'
import { checkOut, currentCheckout, unavailableReason } from '../../release/checkout.ts'
import { startMember } from '../http2/member.ts'
import { https, writeCertificates } from '../http2/sites.ts'
import { address, http3Needs } from '../http3/site.ts'
import { scratchDirectory, startProgram, testWith } from '../programs.ts'
import { overHttp1, overHttp2, overHttp3 } from './clients.ts'
import { serverNeeds, startServers } from './servers.ts'
import { spellingsOf } from './spellings.ts'
import { defaultWorkers } from '../../lab/node-defaults.ts'

const seed = Number(process.env.HAECHI_SEED ?? 1)
const files = ['/admin/x', '/v1/users:export', '/@admin', '/café/a+b']
const prefixes = ['/admin', '/v1/users:export', '/@admin', '/caf%C3%A9']
const spellings = await spellingsOf(files, 24_000, seed)
const release = '0.2.0'

/** The ways to protect a path, by the host name under which each is tested. */
const guards = {
  'ignore-case.test': { paths: prefixes, match: { ignoreCase: true } },
  'paths.test': { paths: prefixes },
  'regex.test': { match: { pathRegex: '(?i)^/(admin|v1/users:export|@admin|caf%C3%A9)' } },
}

/** Starts the servers. The result finds the targets that any of them serves; only the protected files exist. */
async function startOracle(t) {
  const root = scratchDirectory(t)
  mkdirSync(join(root, 'public'))
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), 'secret')
  }
  const servers = await startServers(t, root, files)
  return async (targets) => {
    const served = {}
    for (const [name, port] of Object.entries(servers)) {
      const statuses = await overHttp1('127.0.0.1', port, 'localhost', targets)
      served[name] = targets.filter((_, index) => statuses[index] === 200)
    }
    return served
  }
}

/** Runs a checkout with a deny route for each of `hosts`. `forwarded` has the targets that reach the member. */
async function startProxy(t, { node, directory }, hosts, settings = {}) {
  const forwarded = new Set()
  const member = await startMember(t, (request, response) => {
    forwarded.add(Buffer.from(request.url, 'latin1').toString())
    response.end()
  })
  const [port, tlsPort] = [await freePort(), await freePort()]
  const routes = hosts.map((host, index) => ({
    name: `r${index}`,
    hosts: [host],
    ...guards[host],
    respond: { status: 403 },
  }))
  const common = { address, pool: 'web', routes, ...settings }
  const listeners = [
    { name: 'plain', port, ...common },
    {
      name: 'secure',
      port: tlsPort,
      ...https,
      ...common,
      ...(directory === currentCheckout.directory && { http3: true }),
    },
  ]
  const members = [{ name: 'a', address: '127.0.0.1', port: member.port }]
  const file = join(scratchDirectory(t), 'haechi.json')
  writeFileSync(
    file,
    JSON.stringify({ haechi: 1, pools: [{ name: 'web', members, healthCheck: { type: 'none' } }], listeners }),
  )
  const args = ['run', '--config', file, '--workers', String(defaultWorkers), '--certificates', writeCertificates(t)]
  const haechi = startProgram(t, node, [join(directory, 'node/cli/main.ts'), ...args])
  await haechi.until('Haechi listens', () =>
    listeners.every(({ name }) => haechi.output().includes(`listener ${name}: `)),
  )
  return { port, tlsPort, forwarded }
}

/** The targets that get anything but a denial, a refusal or a stream reset. */
async function passing(client, port, host, targets) {
  const statuses = await client(address, port, host, targets)
  return targets.filter((_, index) => ![0, 400, 403].includes(statuses[index]))
}

/** Without `ignoreCase`, `paths` does not claim to protect a server that ignores case. */
function targetsFor(host, served) {
  const servers = Object.keys(served).filter((name) => host !== 'paths.test' || name !== 'Express')
  return [...new Set(servers.flatMap((name) => served[name]))]
}

testWith(
  ...serverNeeds,
  'gtlsclient',
  ...http3Needs,
)(`no spelling that a server serves passes a deny route, over HTTP/1.1, 2 and 3 (seed ${seed})`, async (t) => {
  t.timeout(600_000)
  const served = await (await startOracle(t))(spellings)
  for (const [name, targets] of Object.entries(served)) {
    t.log(`${name} serves ${targets.length} of ${spellings.length}`)
    t.true(targets.length > 1000, name)
  }
  const { port, tlsPort } = await startProxy(t, currentCheckout, Object.keys(guards))
  const versions = { 'HTTP/1.1': [overHttp1, port], 'HTTP/2': [overHttp2, tlsPort], 'HTTP/3': [overHttp3, tlsPort] }
  const harmless = ['/public/a%2Fb;c', '/public/admin']
  for (const host of Object.keys(guards)) {
    for (const [version, [client, at]] of Object.entries(versions)) {
      t.deepEqual(await client(address, at, host, harmless), [200, 200], `${host} over ${version}`)
      t.deepEqual(
        (await passing(client, at, host, targetsFor(host, served))).slice(0, 20),
        [],
        `${host} over ${version}`,
      )
    }
  }
})

testWith(...serverNeeds, ...http3Needs)(
  `with normalizePath: forward, no server serves what is forwarded (seed ${seed})`,
  async (t) => {
    t.timeout(600_000)
    const { port, forwarded } = await startProxy(t, currentCheckout, ['ignore-case.test'], { normalizePath: 'forward' })
    await overHttp1(address, port, 'ignore-case.test', spellings)
    t.true(forwarded.size > 1000)
    const served = await (await startOracle(t))([...forwarded])
    t.deepEqual(Object.values(served).flat().slice(0, 20), [])
  },
)

testWith(...serverNeeds, ...[unavailableReason(release) ?? []].flat())(
  `the same spellings find the known ways past the guards of ${release} (seed ${seed})`,
  async (t) => {
    t.timeout(600_000)
    const served = await (await startOracle(t))(spellings)
    const { port } = await startProxy(t, checkOut(release, scratchDirectory(t)), ['paths.test', 'regex.test'])
    const known = {
      'paths.test': [/^\/;a%2Fb\/admin\/x/, /^\/v1\/users%3Aexport/, /^\/%40admin/],
      'regex.test': [/^\/%2Fadmin\/x/],
    }
    for (const [host, patterns] of Object.entries(known)) {
      const passed = await passing(overHttp1, port, host, targetsFor(host, served))
      t.log(`${passed.length} spellings pass ${host}`)
      for (const pattern of patterns)
        t.true(
          passed.some((target) => pattern.test(target)),
          String(pattern),
        )
    }
  },
)
