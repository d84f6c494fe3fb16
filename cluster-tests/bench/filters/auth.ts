/** `npm run bench -- auth [--rounds N] [--seconds N]`: the CPU that a cached JWT verdict adds to a request. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { SignJWT } from 'jose'
import { median } from '../proxy/figures.ts'
import { cpuUs, wrk } from '../proxy/loads.ts'
import { killAll, ready, start } from '../proxy/processes.ts'
import { backendConfiguration, backendPort, haechiCommand, hosts, makeCertificate, ports } from '../proxy/systems.ts'

const limit = 1.15
const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '9' }, seconds: { type: 'string', default: '3' } },
})

const folder = mkdtempSync(join(tmpdir(), 'haechi-bench-auth-'))
const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
const [issuer, audience] = ['https://login.example.com', 'https://api.example.com']
const token = await new SignJWT({ iss: issuer, aud: audience, sub: 'alice', scope: 'openid profile orders' })
  .setProtectedHeader({ alg: 'RS256', typ: 'at+jwt', kid: 'one' })
  .setIssuedAt()
  .setExpirationTime('1h')
  .sign(privateKey)

const provider = {
  name: 'api',
  publicKeys: [{ id: 'one', pem: publicKey.export({ type: 'spki', format: 'pem' }) }],
  issuer,
  audiences: [audience],
  claimHeaders: [{ claim: 'sub', header: 'X-User' }],
}

/** Starts a proxy. @returns a function that measures its CPU per request, in microseconds */
async function startSide(
  name: 'haechi' | 'baseline',
  document: object,
  listener: object,
): Promise<() => Promise<number>> {
  const file = join(folder, `${name}.yaml`)
  const members = [{ name: 'a', address: '127.0.0.1', port: backendPort }]
  const pools = [{ name: 'web', members, healthCheck: { type: 'none' } }]
  const listeners = [{ name: 'web', address: hosts[name], port: ports.http, pool: 'web', ...listener }]
  writeFileSync(file, JSON.stringify({ haechi: 1, pools, listeners, ...document }))
  const { pid } = start(0, haechiCommand(name, folder, file).argv)
  await ready(hosts[name], ports.http, name)
  return async () => {
    const before = cpuUs(pid!)
    const load = await wrk(`http://${hosts[name]}:${ports.http}/`, Number(values.seconds), [
      '-H',
      `Authorization: Bearer ${token}`,
    ])
    const after = cpuUs(pid!)
    if (load.failed > 0) throw new Error(`${load.failed} requests to ${name} failed`)
    return (after.user + after.system - before.user - before.system) / load.done
  }
}

try {
  makeCertificate(join(folder, 'certificates'))
  start(1, ['haproxy', '-db', '-f', backendConfiguration(folder)])
  await ready('127.0.0.1', backendPort, 'the member')
  const auth = { provider: 'api', claims: [{ name: 'scope', values: ['orders'] }] }
  const withAuth = await startSide('haechi', { authProviders: { jwt: [provider] } }, { auth })
  const without = await startSide('baseline', {}, {})
  const rounds: [number, number][] = []
  // The first round warms up.
  for (let round = 0; round <= Number(values.rounds); round++) rounds.push([await withAuth(), await without()])
  rounds.shift()
  const ratio = median(rounds.map(([a, b]) => a / b))
  console.log(`CPU per request with a token of ${token.length} bytes, median of ${rounds.length} rounds`)
  console.log(`without auth    ${median(rounds.map(([, us]) => us)).toFixed(1)} µs`)
  console.log(`cached verdict  ${median(rounds.map(([us]) => us)).toFixed(1)} µs`)
  console.log(`ratio           ${ratio.toFixed(3)} (at most ${limit}: ${ratio <= limit ? 'met' : 'NOT MET'})`)
} finally {
  killAll()
  rmSync(folder, { recursive: true, force: true })
}
