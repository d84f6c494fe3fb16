/** One client, 100 ms away on a line of 300 Mbit/s. Every transfer uses a new TLS connection. */
import { once } from 'node:events'
import { truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startLink, type Link } from '../../lab/internet/link.ts'
import { startProgram } from '../../lab/program.ts'
import { median } from '../proxy/figures.ts'
import { memberPorts, ports } from './proxies.ts'
import { valuesOf, type Bench, type Figure } from './testbed.ts'

const versions = { 'HTTP/1.1': '--http1.1', 'HTTP/2': '--http2' }
const downloadBytes = 50_000_000
const uploadMs = 4000
/** More than the line carries in that time. */
const uploadBytes = 200_000_000

const megabits = (bytes: number, ms: number): number => (8 * bytes) / ms / 1000

async function prepare(bench: Bench): Promise<Link> {
  await bench.startMember()
  return startLink(bench, { roundTripMs: 100, megabits: 300 })
}

/** Runs a client for at most `ms`. Rejects if it fails before that. @returns its output */
async function run(bench: Bench, link: Link, ms: number, [command, ...args]: readonly string[]): Promise<string> {
  const client = startProgram(bench, command!, args, { namespace: link.far, timeout: ms, killSignal: 'SIGKILL' })
  await once(client.process, 'close')
  if (client.process.exitCode) throw new Error(`${command} ${args.join(' ')} failed: ${client.output()}`)
  return client.output()
}

const curl = [
  'curl',
  '--curves',
  'X25519',
  '--silent',
  '--show-error',
  '--fail',
  '--insecure',
  '--noproxy',
  '*',
  '--output',
  '/dev/null',
]

/** @returns for each version, the median time of a request in milliseconds */
async function timeRequests(bench: Bench, link: Link, bytes: number, runs: number): Promise<number[]> {
  const url = `https://${link.nearAddress}:${ports.tls}/bytes/${bytes}`
  const medians: number[] = []
  for (const flag of Object.values(versions)) {
    const argv = [...curl, flag, '--write-out', '%{time_total}', url]
    const times: number[] = []
    while (times.length < runs) times.push(1000 * Number.parseFloat(await run(bench, link, 60_000, argv)))
    medians.push(median(times))
  }
  return medians
}

export async function firstByte(bench: Bench): Promise<Figure[]> {
  const link = await prepare(bench)
  // The body is one byte, because some versions of curl take any HTTP/2 frame for the start of the transfer.
  const results = await bench.eachProxy(() => timeRequests(bench, link, 1, 5))
  return Object.keys(versions).map((version, index) => ({
    title: `time to first byte, ${version}`,
    unit: 'ms',
    values: valuesOf(results, (times) => times[index]),
  }))
}

export async function download(bench: Bench): Promise<Figure[]> {
  const link = await prepare(bench)
  const results = await bench.eachProxy(() => timeRequests(bench, link, downloadBytes, 1))
  return Object.keys(versions).map((version, index) => ({
    title: `download, ${version}`,
    unit: 'Mbit/s',
    values: valuesOf(results, (times) => megabits(downloadBytes, times[index]!)),
  }))
}

export async function upload(bench: Bench): Promise<Figure[]> {
  const link = await prepare(bench)
  // One gRPC message of zeros.
  const file = join(bench.folder, 'upload')
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(uploadBytes - prefix.length, 1)
  writeFileSync(file, prefix)
  truncateSync(file, uploadBytes)
  const url = (port: number): string => `https://${link.nearAddress}:${port}/upload/${uploadMs}`
  const post = [...curl, '--request', 'POST', '--upload-file', file, '-H', 'expect:']
  const quic = [
    'gtlsclient',
    '--groups=-GROUP-ALL:+GROUP-X25519',
    '--quiet',
    '--cc=bbr',
    '--http-method=POST',
    `--data=${file}`,
  ]
  const clients = {
    'HTTP/1.1': [...post, '--http1.1', url(ports.tls)],
    'HTTP/2': [...post, '--http2', url(ports.tls)],
    gRPC: [...post, '--http2', '-H', 'content-type: application/grpc', '-H', 'te: trailers', url(ports.tlsToHttp2)],
    'HTTP/3': [...quic, link.nearAddress, String(ports.tls), url(ports.tls)],
  }
  const results = await bench.eachProxy(async () => {
    const rates: number[] = []
    for (const argv of Object.values(clients)) {
      await run(bench, link, uploadMs + 1000, argv)
      const count = await fetch(`http://127.0.0.1:${memberPorts.http1}/uploaded`, { headers: { connection: 'close' } })
      rates.push(megabits(Number(await count.text()), uploadMs))
    }
    return rates
  })
  const own = results.haechi
  return Object.keys(clients).map((protocol, index) => ({
    title: `upload, ${protocol}`,
    unit: 'Mbit/s',
    values: valuesOf(results, (rates) => rates[index]),
    goal: own && index > 0 ? { text: '80 % of HTTP/1.1', isMet: own[index]! >= 0.8 * own[0]! } : undefined,
  }))
}
