/** The cases `http2` and `grpc`: h2load over TLS, with 16 connections of 8 streams each. */
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { connect, type IncomingHttpHeaders } from 'node:http2'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { grpcMessage } from './http2-frames.ts'
import { loadOfLog, onCore, output, type Case, type Load } from './loads.ts'
import { ports } from './systems.ts'

const grpcPath = '/bench.Service/Call'
const grpcHeaders = { 'content-type': 'application/grpc', te: 'trailers' }

/** @param folder for h2load's log */
export async function h2load(
  folder: string,
  target: string,
  path: string,
  seconds: number,
  extra: readonly string[] = [],
): Promise<Load> {
  const log = join(folder, 'h2load.log')
  rmSync(log, { force: true })
  const options = [
    '-c16',
    '-m8',
    '--groups=X25519',
    `--duration=${seconds}`,
    `--log-file=${log}`,
    `--connect-to=${target}`,
    ...extra,
  ]
  const text = await output(onCore(1, ['h2load', ...options, `https://bench.example${path}`], 'read'))
  // h2load falls back to HTTP/1.1 without an error.
  if (!text.includes('Application protocol: h2\n')) throw new Error(`${target} did not negotiate HTTP/2:\n${text}`)
  const load = loadOfLog(log, seconds)
  if (load.done === 0) throw new Error(`h2load got no response from ${target}:\n${text}`)
  return { ...load, failed: Math.max(load.failed, Number(/(\d+) failed/.exec(text)?.[1] ?? 0)) }
}

/** h2load ignores trailers, and a gRPC error has the HTTP status 200, so one call is checked with a real client. */
async function assertCallSucceeds(target: string): Promise<void> {
  const session = connect(`https://${target}`, { servername: 'bench.example', rejectUnauthorized: false })
  try {
    await once(session, 'connect')
    const call = session.request({
      ':method': 'POST',
      ':authority': 'bench.example',
      ':path': grpcPath,
      ...grpcHeaders,
    })
    let status: unknown
    call.on('trailers', (trailers: IncomingHttpHeaders) => (status = trailers['grpc-status'])).end(grpcMessage)
    const body = await buffer(call)
    if (status !== '0' || !body.equals(grpcMessage))
      throw new Error(
        `a gRPC call to ${target} gave ${body.length} bytes and the trailer grpc-status: ${String(status)}`,
      )
  } finally {
    session.destroy()
  }
}

/** @param folder for the request body and h2load's log */
export function http2Cases(folder: string): Case[] {
  const body = join(folder, 'grpc-request')
  writeFileSync(body, grpcMessage)
  const grpcOptions = [
    '-d',
    body,
    ...Object.entries(grpcHeaders).flatMap(([name, value]) => ['-H', `${name}: ${value}`]),
  ]
  const common = { limit: 1, ringLimit: 1, nginx: false }
  return [
    {
      ...common,
      name: 'http2',
      text: '96-byte body, HTTP/2 over TLS to an HTTP/1.1 member, plain configuration',
      load: (host, seconds) => h2load(folder, `${host}:${ports.tls}`, '/some/path?and=query', seconds),
    },
    {
      ...common,
      name: 'grpc',
      text: 'unary calls of 96 bytes each way, over TLS to an h2c member, plain configuration',
      async load(host, seconds) {
        await assertCallSucceeds(`${host}:${ports.grpc}`)
        return h2load(folder, `${host}:${ports.grpc}`, grpcPath, seconds, grpcOptions)
      },
    },
  ]
}
