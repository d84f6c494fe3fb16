/**
 * `npm run bench -- rules [--rounds N] [--seconds S] [--warm-up S] [--haproxy PROGRAM]`: CPU per request with ten
 * ordinary rules, beside HAProxy with the same ten. Each also has a port without rules, which shows what they add.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { scratchDirectory } from '../../lab/program.ts'
import { startHaechi } from '../../lab/standalone.ts'
import { median, verdict } from '../proxy/figures.ts'
import { cpuUs, wrk } from '../proxy/loads.ts'
import { benchmark, killAll, ready, start } from '../proxy/processes.ts'
import { backendPort } from '../proxy/systems.ts'

const limit = 1
const addresses = { haechi: '127.0.0.46', haproxy: '127.0.0.47' }
const ports = { rules: 21_191, plain: 21_192 }
const target = '/api/users/7?page=2'
const headers = ['User-Agent: Mozilla/5.0 (X11; Linux x86_64)', 'Accept: */*', 'X-Debug: 1']

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '15' },
    seconds: { type: 'string', default: '1' },
    'warm-up': { type: 'string', default: '8' },
    haproxy: { type: 'string', default: 'haproxy' },
  },
})

const respond = { status: 403 }
/** By HAProxy's directive. All but the first three apply to every request. */
const rules = {
  'deny if { path_beg /admin }': { match: { pathRegex: '^/admin' }, respond },
  'deny if { hdr_sub(user-agent) -i badbot }': {
    match: { headers: [{ name: 'User-Agent', regex: '(?i)badbot' }] },
    respond,
  },
  'redirect prefix http://bench.example if { hdr(host) -i old.example }': {
    hosts: ['old.example'],
    redirect: { host: 'bench.example' },
  },
  'del-header X-Debug': { removeHeader: 'X-Debug' },
  'set-header X-Real-IP %[src]': { setHeader: { name: 'X-Real-IP', value: '$client_ip' } },
  'set-header X-Forwarded-Host %[req.hdr(host)]': { setHeader: { name: 'X-Forwarded-Host', value: '$http_host' } },
  'replace-path ^/api/(.*) /v2/\\1': { setPath: { regex: '^/api/(.*)', value: '/v2/$1' } },
  'set-header X-Version 2 if { path_beg /v2/ }': { paths: ['/v2'], setHeader: { name: 'X-Version', value: '2' } },
}
const responseRules = {
  'set-header X-Frame-Options DENY': { setHeader: { name: 'X-Frame-Options', value: 'DENY' } },
  'del-header X-Powered-By': { removeHeader: 'X-Powered-By' },
}

const preamble = `global
  nbthread 1
  maxconn 4000
defaults
  mode http
  timeout client 60s
  timeout server 60s
  timeout connect 5s
`
/** It reports what it has received. */
const server = `frontend server
  bind 127.0.0.1:${backendPort}
  http-request return status 200 content-type text/plain lf-string "%[url] %[hdr(x-version)] %[hdr(x-real-ip)]" hdr X-Powered-By x
`
/** As in the other benchmarks, it adds the two forwarding headers that Haechi always sends. */
const peer = `  option forwardfor
frontend plain
  bind ${addresses.haproxy}:${ports.plain}
  default_backend web
frontend rules
  bind ${addresses.haproxy}:${ports.rules}
  http-request ${Object.keys(rules).join('\n  http-request ')}
  http-response ${Object.keys(responseRules).join('\n  http-response ')}
  default_backend web
backend web
  http-request set-header X-Forwarded-Proto http
  server a 127.0.0.1:${backendPort}
`

async function checkRules(address: string): Promise<void> {
  await ready(address, ports.rules, address)
  const response = await fetch(`http://${address}:${ports.rules}${target}`)
  const seen = `${await response.text()} ${response.headers.get('x-frame-options')} ${response.headers.has('x-powered-by')}`
  if (seen !== '/v2/users/7?page=2 2 127.0.0.1 DENY false')
    throw new Error(`${address} does not apply the rules: ${seen}`)
}

/** @returns CPU microseconds per request */
async function measure(pid: number, address: string, port: number, seconds: string): Promise<number> {
  const before = cpuUs(pid)
  const { done, failed } = await wrk(
    `http://${address}:${port}${target}`,
    Number(seconds),
    headers.flatMap((line) => ['-H', line]),
  )
  const after = cpuUs(pid)
  if (failed > 0) throw new Error(`${failed} requests to ${address} failed`)
  return (after.user + after.system - before.user - before.system) / done
}

try {
  const folder = scratchDirectory(benchmark)
  const startHaproxy = (core: number, text: string): number => {
    const file = join(folder, `${core}.cfg`)
    writeFileSync(file, preamble + text)
    return start(core, [values.haproxy, '-db', '-f', file]).pid!
  }
  startHaproxy(1, server)
  await ready('127.0.0.1', backendPort, 'the server')
  const haproxy = startHaproxy(0, peer)
  const common = { address: addresses.haechi, pool: 'web' }
  const document = {
    pools: [
      { name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: '127.0.0.1', port: backendPort }] },
    ],
    listeners: [
      { ...common, name: 'plain', port: ports.plain },
      {
        ...common,
        name: 'rules',
        port: ports.rules,
        rules: Object.values(rules),
        responseRules: Object.values(responseRules),
      },
    ],
  }
  const haechi = (await startHaechi(benchmark, document, { core: 0 })).process.pid!
  for (const address of Object.values(addresses)) await checkRules(address)
  for (const port of Object.values(ports)) await measure(haechi, addresses.haechi, port, values['warm-up'])
  const rounds: { port: number; haechiUs: number; haproxyUs: number }[] = []
  for (let round = 0; round < Number(values.rounds); round++)
    for (const port of Object.values(ports))
      rounds.push({
        port,
        haechiUs: await measure(haechi, addresses.haechi, port, values.seconds),
        haproxyUs: await measure(haproxy, addresses.haproxy, port, values.seconds),
      })
  const report = (title: string, port: number): number => {
    const own = rounds.filter((round) => round.port === port)
    const ratios = own.map(({ haechiUs, haproxyUs }) => haechiUs / haproxyUs)
    const usOf = (side: 'haechiUs' | 'haproxyUs'): string => median(own.map((round) => round[side])).toFixed(1)
    const spread = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
    console.log(
      `${title}: Haechi ${usOf('haechiUs')} µs, HAProxy ${usOf('haproxyUs')} µs; ${median(ratios).toFixed(2)} × (${spread})`,
    )
    return median(ratios)
  }
  report('no rules', ports.plain)
  const ratio = report('ten rules', ports.rules)
  console.log(`at most ${limit} × with ten rules: ${verdict(ratio <= limit)}`)
  if (ratio > limit) process.exitCode = 1
} finally {
  killAll()
}
