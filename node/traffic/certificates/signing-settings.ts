/** Decides what a signing request asks for, and creates it with a new key. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { generateKey, keyTypes, type KeyType } from '../../base/x509/keys.ts'
import { commonNameOf, subjectOf, subjectText, type Subject } from '../../base/x509/subject.ts'
import { readHost } from '../../config/values/host-name.ts'
import { hostNamesOf, keyTypeOf } from './facts.ts'
import { blockOf } from './forms.ts'
import { Refused } from './parts.ts'
import type { SigningRequest } from './schemas.ts'
import { disk } from '../../base/disk/disk.ts'

const importRequest = disk.lazy(() => import('../../base/x509/request.ts'))

interface Settings {
  readonly hosts?: readonly string[]
  readonly subject?: Subject
  readonly keyType?: KeyType
}

/** Throws `Refused`. @param chain of the certificate to renew, which supplies the settings that are left out */
export async function createRequest(
  name: string,
  settings: Settings,
  chain: string | undefined,
): Promise<{ readonly request: SigningRequest; readonly key: string }> {
  const current = chain === undefined ? undefined : new X509Certificate(chain)
  const hosts = [...new Set([...(settings.hosts ?? (current && hostNamesOf(current)) ?? [])].map(canonicalHost))]
  if (hosts.length === 0) throw new Refused('/hosts', certificatesMessages.requestNeedsHosts())
  const inherited = current && subjectOf(current)
  const commonName = (settings.hosts === undefined && inherited?.commonName) || commonNameOf(hosts)
  const subject = { ...inherited, commonName, ...settings.subject }
  subject.country = subject.country?.toUpperCase() ?? ''
  // RSA is the default because many CA templates accept nothing else.
  const keyType = settings.keyType ?? (current && keyTypeLike(current)) ?? 'rsa-2048'
  const key = await generateKey(keyType)
  const { certificateRequest } = await importRequest()
  const pem = blockOf('CERTIFICATE REQUEST', await certificateRequest(hosts, key, subject)).text
  return { request: { name, hosts, subject: subjectText(subject), keyType, createdEpochMs: Date.now(), pem }, key }
}

function keyTypeLike({ publicKey }: X509Certificate): KeyType | undefined {
  const name = keyTypeOf(publicKey).replace('RSA ', 'rsa-').replace('EC P-', 'ecdsa-p')
  return keyTypes.find((type) => type === name)
}

/** Lower case, punycode, and no final dot. */
function canonicalHost(text: string, at: number): string {
  const [, wildcard = '', name = ''] = /^(\*\.)?(.*?)\.?$/s.exec(text.trim())!
  const isInternational = /\P{ASCII}/u.test(name) && /^[\P{ASCII}\w.-]+$/u.test(name)
  const host = readHost(isInternational ? domainToASCII(name) : name)
  if (!host.ok || (wildcard !== '' && isIP(host.address) !== 0))
    throw new Refused(`/hosts/${at}`, certificatesMessages.requestBadHost({ text }))
  return wildcard + host.address
}
