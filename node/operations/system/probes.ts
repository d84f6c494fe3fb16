/** DNS lookups and connection tests. They parse what other hosts send, so the agent never runs them. */
import { lookup, Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { withoutRuntimeAdvice } from '../../../messages/message.ts'
import { checkedAddress, checkedChoice, checkedHost, checkedPort, recordTypes } from './arguments.ts'
import type { Diagnostic, DiagnosticResult } from './schemas.ts'
import { trustSystemCas } from '../../base/x509/system-cas.ts'

const limitMs = 10_000

/** Collects the lines that `probe` prints. An error or the time limit adds a last line. */
async function report(probe: (print: (line: string) => void) => Promise<void>): Promise<DiagnosticResult> {
  let output = ''
  const expiry = Promise.withResolvers<never>()
  const timer = setTimeout(() => expiry.reject(new Error(`no response within ${limitMs / 1000} s`)), limitMs)
  try {
    await Promise.race([probe((line) => (output += `${line}\n`)), expiry.promise])
    return { ok: true, output }
  } catch (error) {
    const causes = (error instanceof AggregateError ? error.errors : [error]) as (Error & { reason?: string })[]
    return {
      ok: false,
      output: output + causes.map((one) => `error: ${one.reason ?? withoutRuntimeAdvice(one.message)}\n`).join(''),
    }
  } finally {
    clearTimeout(timer)
  }
}

/** Without a type and a server, a name goes through the system's resolver, with its search domains. */
export function lookUp({ host, type, server }: Diagnostic<'dns'>): Promise<DiagnosticResult> {
  const isAddress = isIP(checkedHost('host', host)) !== 0
  if (type !== undefined) checkedChoice<string>('type', type, isAddress ? ['PTR'] : recordTypes)
  const resolver = new Resolver({ timeout: 2500, tries: 2 })
  if (server !== undefined) resolver.setServers([checkedAddress('server', server)])
  const query = async (): Promise<unknown> => {
    if (isAddress) return resolver.reverse(host)
    if (type !== undefined || server !== undefined) return resolver.resolve(host, type ?? 'A')
    return (await lookup(host, { all: true })).map(({ address }) => address)
  }
  return report(async (print) => {
    for (const record of [await query()].flat()) print(typeof record === 'string' ? record : JSON.stringify(record))
  }).finally(() => resolver.cancel())
}

/** Sends no application data. An untrusted certificate is reported, and does not fail the test. */
export function testConnection(request: Diagnostic<'tcp' | 'tls'>): Promise<DiagnosticResult> {
  const { source } = request
  const host = checkedHost('host', request.host)
  const name = request.tool === 'tls' ? checkedHost('serverName', request.serverName ?? host) : undefined
  const startMs = performance.now()
  const elapsed = (): string => `${(performance.now() - startMs).toFixed(1)} ms`
  let socket: Socket = connect({
    host,
    port: checkedPort(request.port),
    ...(source !== undefined && { localAddress: checkedAddress('source', source), family: isIP(source) }),
  }).on('error', () => undefined)
  return report(async (print) => {
    await once(socket, 'connect')
    print(`connected: ${socket.remoteAddress} port ${socket.remotePort} from ${socket.localAddress}, ${elapsed()}`)
    if (name === undefined) return
    trustSystemCas()
    const secure = connectTls({
      socket,
      host: name,
      servername: isIP(name) === 0 ? name : '',
      rejectUnauthorized: false,
    })
    socket = secure.on('error', () => undefined)
    await once(secure, 'secureConnect')
    print(`handshake: ${secure.getProtocol()} ${secure.getCipher().name}, ${elapsed()}`)
    const certificate = secure.getPeerX509Certificate()
    for (const field of ['subject', 'subjectAltName', 'issuer', 'validFrom', 'validTo', 'fingerprint256'] as const)
      print(`${field}: ${certificate?.[field]?.replaceAll('\n', ', ') ?? '-'}`)
    print(`trusted by public CAs: ${secure.authorized ? 'yes' : `no (${String(secure.authorizationError)})`}`)
  }).finally(() => socket.destroy())
}
