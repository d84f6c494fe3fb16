/** The load generators, which run on the core that the proxy does not use, and the measurement of CPU cost. */
import { spawn, type ChildProcess } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ports } from './systems.ts'

export interface Load {
  /** Completed requests or echoed messages. */
  readonly done: number
  /** Requests that were refused or aborted, took over two seconds, or got a status other than 2xx or 3xx. */
  readonly failed: number
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export interface Case {
  readonly name: string
  readonly text: string
  /** Highest ratio to HAProxy's cost that is wanted. */
  readonly limit: number
  /** The same on io_uring. */
  readonly ringLimit: number
  /** The same on io_uring with `--features few`, where it differs. */
  readonly plainLimit?: number
  readonly nginx: boolean
  load(host: string, seconds: number): Promise<Load>
}

const connections = Number(process.env['HAECHI_BENCH_CONNECTIONS'] ?? 64)

/** User and system time of a process with all its threads, microseconds. */
export function cpuUs(pid: number): { user: number; system: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')
  const tickUs = 1e6 / 100
  return { user: Number(fields[11]) * tickUs, system: Number(fields[12]) * tickUs }
}

export function residentBytes(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) * 1024
}

/** Starts a program on one core, or on a list of cores. */
export function onCore(
  core: number | readonly number[],
  argv: readonly string[],
  stdio: 'quiet' | 'read',
  env: NodeJS.ProcessEnv = {},
): ChildProcess {
  return spawn('taskset', ['-c', String(core), ...argv], {
    stdio: ['ignore', stdio === 'read' ? 'pipe' : 'ignore', 'inherit'],
    env: { ...process.env, HAECHI_LOG: 'error', ...env },
  })
}

export function output(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    child.stdout!.on('data', (data: Buffer) => (text += data.toString()))
    child.on('close', () => resolve(text))
  })
}

/** `12.3ms`, `45us`, `1.2s` as wrk writes it, in milliseconds. */
function wrkMs(text: string | undefined): number {
  const match = /^([\d.]+)(us|ms|s|m)$/.exec(text ?? '')
  if (match === null) return Number.NaN
  return Number(match[1]) * { us: 0.001, ms: 1, s: 1000, m: 60_000 }[match[2] as 'us' | 'ms' | 's' | 'm']
}

export async function wrk(url: string, seconds: number, extra: readonly string[] = []): Promise<Load> {
  const text = await output(
    onCore(
      1,
      ['wrk', '-t1', `-c${connections}`, `-d${seconds}s`, '--latency', '-H', 'Host: bench.example', ...extra, url],
      'read',
      { OPENSSL_CONF: `${import.meta.dirname}/x25519.cnf` },
    ),
  )
  const done = Number(/(\d+) requests in/.exec(text)?.[1] ?? 0)
  const socket = (kind: string): number => Number(new RegExp(`Socket errors: .*${kind} (\\d+)`).exec(text)?.[1] ?? 0)
  if (done === 0) throw new Error(`wrk got no answer:\n${text}`)
  const refused = Number(/Non-2xx or 3xx responses: (\d+)/.exec(text)?.[1] ?? 0)
  return {
    done,
    failed: refused + socket('connect') + socket('read') + socket('write') + socket('timeout'),
    perSecond: Number(/Requests\/sec:\s+([\d.]+)/.exec(text)?.[1] ?? 0),
    p50Ms: wrkMs(/50%\s+(\S+)/.exec(text)?.[1]),
    p99Ms: wrkMs(/99%\s+(\S+)/.exec(text)?.[1]),
  }
}

async function ownClient(
  kind: 'socket' | 'bulk' | 'paced',
  host: string,
  port: number,
  seconds: number,
): Promise<Load> {
  // The paced client never sleeps, and must not delay the server that shares its core.
  const argv = [
    ...(kind === 'paced' ? ['chrt', '--idle', '0'] : []),
    process.execPath,
    '--disable-warning=ExperimentalWarning',
    join(import.meta.dirname, 'client.ts'),
    kind,
    String(port),
    String(seconds),
    host,
  ]
  return JSON.parse(await output(onCore(1, argv, 'read'))) as Load
}

const path = '/some/path?and=query'

export const cases: readonly Case[] = [
  {
    name: 'small',
    text: '96-byte body, kept connections',
    limit: 1.45,
    ringLimit: 0.85,
    plainLimit: 0.8,
    nginx: true,
    load: (host, s) => wrk(`http://${host}:${ports.http}${path}`, s),
  },
  {
    name: 'large',
    text: '100 KB body, kept connections',
    limit: 1.4,
    ringLimit: 0.9,
    nginx: true,
    load: (host, s) => wrk(`http://${host}:${ports.http}/large`, s),
  },
  {
    name: 'tls',
    text: '96-byte body over TLS, kept connections',
    limit: 1.7,
    ringLimit: 0.9,
    plainLimit: 0.8,
    nginx: true,
    load: (host, s) => wrk(`https://${host}:${ports.tls}${path}`, s),
  },
  {
    name: 'tcp',
    text: '96-byte answers through a tunnel, kept connections',
    limit: 1.5,
    ringLimit: 0.9,
    nginx: false,
    load: (host, s) => wrk(`http://${host}:${ports.tcp}${path}`, s),
  },
  {
    name: 'stream',
    text: '100 KB answers through a tunnel, kept connections',
    limit: 1.5,
    ringLimit: 0.9,
    nginx: false,
    load: (host, s) => wrk(`http://${host}:${ports.tcp}/large`, s),
  },
  {
    name: 'connect',
    text: 'a new connection for each request',
    limit: 1.8,
    ringLimit: 1,
    nginx: true,
    load: (host, s) => wrk(`http://${host}:${ports.http}${path}`, s, ['-H', 'Connection: close']),
  },
  {
    name: 'socket',
    text: 'WebSocket messages of 100 bytes, 64 sockets',
    limit: 1.4,
    ringLimit: 1,
    nginx: true,
    load: (host, s) => ownClient('socket', host, ports.socket, s),
  },
  {
    name: 'bulk',
    text: '1 MB there and back through a tunnel, 8 at once',
    limit: 2,
    ringLimit: 0.9,
    nginx: true,
    load: (host, s) => ownClient('bulk', host, ports.socket, s),
  },
]

/** Measures a proxy's peak rate with small responses. */
export function saturated(host: string, seconds: number): Promise<Load> {
  return wrk(`http://${host}:${ports.http}${path}`, seconds)
}

/** Sends requests at a fixed total rate, regardless of latency. Logs each request to `file`. */
export async function atRate(host: string, perSecond: number, seconds: number, file: string): Promise<Load> {
  rmSync(file, { force: true })
  await output(
    onCore(
      1,
      [
        'h2load',
        '--h1',
        '-t1',
        `-c${connections}`,
        `--duration=${seconds}`,
        '--warm-up-time=1',
        `--rps=${Math.round(perSecond / connections)}`,
        `--log-file=${file}`,
        `http://${host}:${ports.http}${path}`,
      ],
      'read',
    ),
  )
  return loadOfLog(file, seconds)
}

/** Reads the log file of an h2load run. */
export function loadOfLog(file: string, seconds: number): Load {
  // Begin (µs), status, duration (µs).
  const lines = readFileSync(file, 'latin1')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split('\t').map(Number) as [number, number, number])
  const durations = lines.map(([, , us]) => us / 1000).sort((a, b) => a - b)
  const at = (share: number): number => durations[Math.floor(durations.length * share)] ?? Number.NaN
  return {
    done: lines.length,
    failed: lines.filter(([, status]) => status !== 200).length,
    perSecond: lines.length / seconds,
    p50Ms: at(0.5),
    p99Ms: at(0.99),
  }
}

/** 1,000 requests a second at even intervals, over 20 connections. */
export function paced(host: string, port: number, seconds: number): Promise<Load> {
  return ownClient('paced', host, port, seconds)
}
