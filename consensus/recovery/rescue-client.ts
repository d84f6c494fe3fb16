/** The client of `rescue-server.ts`. It checks a peer's name, and its fingerprint if the peer's record has one. */
import { X509Certificate } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { dirname, join } from 'node:path'
import type { Credentials } from '../contract/consensus.ts'
import type { Peer } from '../core/types.ts'
import { isKeyOf } from '../identity/file-checks.ts'
import { parseHostPort } from '../transport/address.ts'
import { commonNameOf, memberAgent, pinnedFingerprint } from '../transport/trust.ts'
import { isLogFile } from './remains.ts'
import type { MemberReport } from './rescue-server.ts'

type Target = Pick<Peer, 'id' | 'address' | 'fingerprint'>

const idleTimeoutMs = 4000
const maxTextLength = 1024 * 1024

/** Never rejects. `older-version`: the member runs, but gives no report: it is too old, or refuses the certificate. */
export async function askForReport(
  credentials: Credentials,
  peer: Target,
): Promise<MemberReport | 'older-version' | 'unreachable'> {
  try {
    const response = await get(credentials, peer, 'report')
    if (response.statusCode !== 404) return JSON.parse(await textOf(response)) as MemberReport
    response.destroy()
    return 'older-version'
  } catch {
    return 'unreachable'
  }
}

/** The CA's key from the first node among `peers` that has it. Never rejects. */
export async function fetchAuthorityKey(credentials: Credentials, peers: readonly Peer[]): Promise<string | undefined> {
  for (const peer of peers.filter(({ role }) => role === 'node')) {
    const key = await get(credentials, peer, 'ca.key')
      .then(textOf)
      .catch(() => '')
    if (isKeyOf(credentials.ca, key)) return key
  }
  return undefined
}

/** Downloads the peer's log and those that it has set aside into the directory `target`. */
export async function fetchLogFiles(credentials: Credentials, peer: Target, target: string): Promise<void> {
  const names = JSON.parse(await textOf(await get(credentials, peer, 'files'))) as string[]
  for (const name of names.filter(isLogFile)) {
    await mkdir(dirname(join(target, name)), { recursive: true })
    await writeFile(join(target, name), successful(await get(credentials, peer, `files/${name}`)))
  }
}

function get({ certificate, key, ca }: Credentials, peer: Target, path: string): Promise<IncomingMessage> {
  const agent = memberAgent(new X509Certificate(ca), (presented) => {
    const fingerprint = pinnedFingerprint(presented)
    const isPeer = commonNameOf(presented) === peer.id && (peer.fingerprint ?? fingerprint) === fingerprint
    return isPeer ? undefined : new Error(`the certificate is not that of ${peer.id}`)
  })
  return new Promise((resolve, reject) => {
    const address = parseHostPort(peer.address)
    if (address === undefined) throw new Error(`${peer.address} is not host:port`)
    const tls = { cert: certificate, key, ca, agent, minVersion: 'TLSv1.3' } as const
    const outgoing = request({ ...address, ...tls, path: `/rescue/${path}`, timeout: idleTimeoutMs }, resolve)
    outgoing.on('timeout', () => outgoing.destroy(new Error('the request timed out')))
    outgoing.on('error', reject).end()
  })
}

function successful(response: IncomingMessage): IncomingMessage {
  if (response.statusCode === 200) return response
  response.destroy()
  throw new Error(`the response has status ${response.statusCode}`)
}

async function textOf(response: IncomingMessage): Promise<string> {
  let text = ''
  for await (const part of successful(response).setEncoding('utf8')) {
    text += part
    if (text.length > maxTextLength) throw new Error('the response is too long')
  }
  return text
}
