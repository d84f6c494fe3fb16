/**
 * CPU per request of the WAF, engine processes included, against Debian's nginx with ModSecurity and the same rules.
 * `npm run bench -- waf [--seconds 3] [--rounds 5]`
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { freePort } from '../../../node/proxy/testing/proxy.ts'
import { nginxWithModSecurity } from '../../interop/waf/nginx-configuration.ts'
import { median, verdict } from '../proxy/figures.ts'
import { cpuUs } from '../proxy/loads.ts'
import { ready } from '../proxy/processes.ts'

const limit = 1.2
const connections = 4
const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '3' }, rounds: { type: 'string', default: '5' } },
})

const items = Array.from({ length: 20 }, (_, id) => ({
  id,
  name: `Product number ${id}`,
  note: 'Leave it at the front door, please',
}))
const cases: Readonly<Record<string, RequestInit>> = {
  GET: {},
  form: { method: 'POST', body: new URLSearchParams({ name: 'Kim', text: 'When will my order arrive?' }) },
  JSON: { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ items }) },
}

interface Side {
  readonly child: ChildProcess
  readonly port: number
}

/** Of a process and its children. */
function totalCpuUs(pid: number): number {
  const { user, system } = cpuUs(pid)
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean)
  return children.reduce((sum, child) => sum + totalCpuUs(Number(child)), user + system)
}

/** @returns microseconds of CPU per request */
async function measure({ child, port }: Side, request: RequestInit, seconds: number): Promise<number> {
  const before = totalCpuUs(child.pid!)
  const endMs = performance.now() + 1000 * seconds
  let count = 0
  const client = async (): Promise<void> => {
    for (; performance.now() < endMs; count++) {
      const response = await fetch(`http://localhost:${port}/products?page=2&sort=price`, request)
      const text = await response.text()
      if (response.status !== 200) throw new Error(`port ${port}: ${response.status} ${text}`)
    }
  }
  await Promise.all(Array.from({ length: connections }, client))
  return (totalCpuUs(child.pid!) - before) / count
}

const directory = mkdtempSync(join(tmpdir(), 'haechi-bench-'))
const member = createServer((request, response) => request.resume().on('end', () => response.end('ok')))
await once(member.listen(0, '127.0.0.1'), 'listening')
const memberPort = (member.address() as AddressInfo).port
const [haechiPort, nginxPort] = [await freePort(), await freePort()]
const file = join(directory, 'haechi.json')
writeFileSync(
  file,
  JSON.stringify({
    haechi: 1,
    pools: [
      { name: 'web', members: [{ name: 'm', address: '127.0.0.1', port: memberPort }], healthCheck: { type: 'none' } },
    ],
    listeners: [{ name: 'web', address: '127.0.0.1', port: haechiPort, pool: 'web', waf: { mode: 'block' } }],
  }),
)
const start = (port: number, command: string, args: readonly string[]): Side => ({
  port,
  child: spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'], env: { ...process.env, HAECHI_LOG: 'error' } }),
})
const main = join(import.meta.dirname, '../../../node/cli/main.ts')
const haechi = start(haechiPort, process.execPath, [main, 'run', '--config', file, '--workers', '1'])
const nginx = start(nginxPort, 'nginx', nginxWithModSecurity(directory, nginxPort, memberPort))
try {
  await Promise.all([ready('127.0.0.1', haechiPort, 'Haechi'), ready('127.0.0.1', nginxPort, 'nginx')])
  // The second engine starts after the first, and the JIT compiler needs a few thousand requests.
  await measure(haechi, {}, 8)
  await measure(nginx, {}, 1)
  for (const [name, request] of Object.entries(cases)) {
    const rounds: (readonly [number, number])[] = []
    for (let round = 0; round < Number(values.rounds); round++)
      rounds.push([
        await measure(haechi, request, Number(values.seconds)),
        await measure(nginx, request, Number(values.seconds)),
      ])
    const [ours, theirs] = [0, 1].map((side) => median(rounds.map((round) => round[side]!)).toFixed(0))
    const ratio = median(rounds.map(([a, b]) => a / b))
    console.log(
      `${name}: Haechi ${ours} µs, nginx ${theirs} µs, ratio ${ratio.toFixed(2)} (at most ${limit}: ${verdict(ratio <= limit)})`,
    )
    if (ratio > limit) process.exitCode = 1
  }
} finally {
  for (const { child } of [haechi, nginx]) child.kill('SIGKILL')
  member.close().closeAllConnections()
  rmSync(directory, { recursive: true, force: true })
}
