/**
 * `npm run bench -- cache [--rounds N] [--seconds N]`: CPU per cache hit, against nginx's proxy_cache; and memory at
 * the limit.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { parseArgs } from 'node:util'
import { median, verdict } from '../proxy/figures.ts'
import { cpuUs, wrk } from '../proxy/loads.ts'
import { benchmark, killAll } from '../proxy/processes.ts'
import { startNginx } from '../../interop/nginx.ts'
import { startHaechi } from '../../lab/standalone.ts'

const port = 21_181
const hosts = { member: '127.0.0.44', haechi: '127.0.0.45', nginx: '127.0.0.46' } as const
const sizes = [1000, 20_000, 200_000]
const warmUpRequests = 150_000
const mebibyte = 1024 * 1024
const maxBytes = 64 * mebibyte

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '2' } },
})
const content = Buffer.alloc(mebibyte, 'x')
let memberRequests = 0
const member = createServer((request, response) => {
  const body = content.subarray(0, Number.parseInt(request.url!.slice(1)))
  memberRequests++
  response.writeHead(200, {
    'Cache-Control': 'max-age=3600',
    'Content-Type': 'text/plain',
    'Content-Length': body.length,
    ETag: '"1"',
  })
  response.end(body)
})

/** With sendfile and open files kept, which is the cheapest way for nginx to serve a hit. */
const nginxServer = `sendfile on; tcp_nopush on; open_file_cache max=100;
location / { proxy_cache all; proxy_pass http://${hosts.member}:${port}; }`
const nginxOptions = { host: hosts.nginx, port, http: 'proxy_cache_path cache keys_zone=all:1m;', core: 0 }
const pools = [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: hosts.member, port }] }]
const listeners = [{ name: 'web', address: hosts.haechi, port, pool: 'web', cache: {} }]

/** The first round for a size fills the cache, and is not counted. */
async function usPerRequest(pid: number, host: string, bytes: number, isFirst = false): Promise<number> {
  const before = cpuUs(pid)
  const requestsBefore = memberRequests
  const load = await wrk(`http://${host}:${port}/${bytes}`, isFirst ? 1 : Number(values.seconds))
  const after = cpuUs(pid)
  if (!isFirst && (load.failed > 0 || memberRequests > requestsBefore))
    throw new Error(`not all requests to ${host} were hits`)
  return (after.user + after.system - before.user - before.system) / load.done
}

function residentMebibytes(pid: number): number {
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) / 1024)
}

async function reportMemory(pid: number): Promise<void> {
  const resident = [residentMebibytes(pid)]
  for (let sent = mebibyte; sent <= 10 * maxBytes; sent += mebibyte) {
    await (await fetch(`http://${hosts.haechi}:${port}/${mebibyte}?${sent}`)).arrayBuffer()
    if (sent === maxBytes || sent === 10 * maxBytes) resident.push(residentMebibytes(pid))
  }
  console.log(
    `resident with a limit of ${maxBytes / mebibyte} MiB: ${resident[0]} MiB before, ${resident[1]} MiB when full, ${resident[2]} MiB after ten times as much`,
  )
}

try {
  await once(member.listen(port, hosts.member), 'listening')
  const nginx = (await startNginx(benchmark, nginxServer, nginxOptions)).process.pid!
  const haechi = (await startHaechi(benchmark, { cacheStore: { maxBytes }, pools, listeners }, { core: 0 })).process
    .pid!
  // By count, because a busy machine would otherwise charge the compiler's work to the first rounds.
  for (let done = 0; done < warmUpRequests;) done += (await wrk(`http://${hosts.haechi}:${port}/${sizes[0]}`, 1)).done
  for (const bytes of sizes) {
    const ours: number[] = []
    const theirs: number[] = []
    await usPerRequest(haechi, hosts.haechi, bytes, true)
    await usPerRequest(nginx, hosts.nginx, bytes, true)
    for (let round = 0; round < Number(values.rounds); round++) {
      ours.push(await usPerRequest(haechi, hosts.haechi, bytes))
      theirs.push(await usPerRequest(nginx, hosts.nginx, bytes))
    }
    const ratio = median(ours.map((us, round) => us / theirs[round]!))
    console.log(
      `${bytes} bytes: Haechi ${median(ours).toFixed(1)} µs, nginx ${median(theirs).toFixed(1)} µs; ${ratio.toFixed(2)} × (at most 1: ${verdict(ratio <= 1)})`,
    )
    if (ratio > 1) process.exitCode = 1
  }
  await reportMemory(haechi)
} finally {
  killAll()
  member.close().closeAllConnections()
}
