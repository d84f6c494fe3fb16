/** Adds or removes a TXT value by a dynamic update (RFC 2136) with a TSIG signature. */
import { randomInt } from 'node:crypto'
import { codeName, responseCodes } from '../../../../base/dns/message.ts'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import type { Message } from '../../../../../messages/message.ts'
import { serverText, type DnsServer } from '../../../../base/dns/exchange.ts'
import { exchange } from './exchange.ts'
import { authoritativeQuery, findZone } from './lookup.ts'
import { canonicalName, encodeUpdate, isName, isWithin } from './message.ts'
import { fudgeSeconds, sign, verify, type TsigKey } from './tsig.ts'
import type { DnsFailure, DnsNetwork, DnsResult, Rfc2136Settings, TxtRecord } from './types.ts'

const failed = (reason: Message): DnsFailure => ({ ok: false, reason })

export function primaryOf({ server, port = 53 }: Rfc2136Settings): DnsServer {
  return { address: server, port }
}

export async function sendUpdate(
  settings: Rfc2136Settings,
  action: 'add' | 'remove',
  record: TxtRecord,
  network: DnsNetwork,
): Promise<DnsResult> {
  const primary = primaryOf(settings)
  const key: TsigKey = {
    name: canonicalName(settings.keyName),
    algorithm: settings.algorithm ?? 'hmac-sha256',
    secret: Buffer.from(settings.secret, 'base64'),
  }
  const name = [record.name, key.name].find((one) => !isName(one))
  if (name !== undefined) return failed(acmeProtocolMessages.invalidName({ name }))
  const found =
    settings.zone === undefined
      ? await findZone(record.name, authoritativeQuery(primary, network))
      : { ok: true as const, value: canonicalName(settings.zone) }
  if (!found.ok) return found
  const zone = found.value
  if (!isWithin(record.name, zone)) return failed(acmeProtocolMessages.outsideZone({ name: record.name, zone }))

  const request = sign(encodeUpdate(randomInt(0x10000), zone, action, record), key, Date.now())
  const response = await exchange(primary, request.bytes, network)
  if (!response.ok) return response
  const server = serverText(primary)
  const verdict = verify(response.value, key, request.mac, Date.now())
  if (verdict === 'badKey')
    return {
      ...failed(acmeProtocolMessages.keyOrNameRefused({ server, key: key.name, name: record.name })),
      refused: 'name',
    }
  if (verdict === 'badSignature')
    return { ...failed(acmeProtocolMessages.badSignature({ server })), refused: 'credential' }
  if (verdict === 'badTime') return failed(acmeProtocolMessages.badTime({ server, seconds: fudgeSeconds }))
  const { code } = response.value
  if (code !== responseCodes.ok)
    return failed(acmeProtocolMessages.updateRefused({ server, zone, code: codeName(code) }))
  return verdict === 'valid' ? { ok: true } : failed(acmeProtocolMessages.unverified({ server }))
}
