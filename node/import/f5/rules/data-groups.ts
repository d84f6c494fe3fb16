/** Internal and external data groups. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { maskedNetworkOf, networkOf } from '../../draft/route-match.ts'
import type { Context } from '../file/context.ts'
import { entryOf, shortName, valueOf, type F5Object } from '../file/objects.ts'
import { holdsSecrets } from './secrets.ts'

interface GroupRecord {
  /** In a group of type `ip`, an address or a network in CIDR notation. */
  readonly key: string
  readonly value: string
}

interface DataGroup {
  readonly name: string
  readonly type: 'string' | 'ip' | 'integer'
  readonly records: readonly GroupRecord[]
}

const withoutValues = (...keys: string[]): GroupRecord[] => keys.map((key) => ({ key, value: '' }))
const builtIn: readonly DataGroup[] = [
  { name: 'private_net', type: 'ip', records: withoutValues('10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16') },
  { name: 'images', type: 'string', records: withoutValues('.bmp', '.gif', '.jpg') },
]

/** Reads `/8`, `/255.0.0.0`, `mask 255.0.0.0` and `prefixlen 8`. undefined: invalid, or in a route domain other than 0. */
export function cidrOf(text: string): string | undefined {
  const [, address, mask] =
    /^(?:host +|network +)?([\da-f:.]+)(?:%0)?(?:(?:\/| +mask +| +prefixlen +)([\d.]+))?$/i.exec(text) ?? []
  if (address === undefined) return undefined
  if (mask === undefined) return networkOf(address)
  return mask.includes('.') ? maskedNetworkOf(address, mask) : networkOf(`${address}/${mask}`)
}

/** undefined: the group is missing or unreadable, and the caller must lock. */
export function dataGroupOf(name: string, from: F5Object, context: Context): DataGroup | undefined {
  const object = context.config.find('ltm data-group', name, from)
  if (object === undefined) return builtIn.find((group) => group.name === shortName(name))
  return context.once(`data group ${object.name}`, () => readGroup(object, context))
}

function readGroup(object: F5Object, context: Context): DataGroup | undefined {
  const { name } = object
  const fileName = valueOf(object, 'external-file-name') ?? name
  const file = context.config.find('sys file data-group', fileName, object)
  const type = valueOf(object, 'type') ?? valueOf(file, 'type')
  if (type !== 'string' && type !== 'ip' && type !== 'integer') return undefined
  if (type === 'string' && holdsSecrets(name.split('/').at(-1)!))
    return void context.lock(object, f5RulesMessages.secret())
  const baseName = shortName(file?.name ?? fileName)
    .replace(/^\//, '')
    .replaceAll('/', '_')
  const found = object.type.endsWith('external') ? externalRecords(baseName, file, context) : internalRecords(object)
  if (found === undefined) return void context.lock(object, f5RulesMessages.externalFile({ name, file: baseName }))
  const records: GroupRecord[] = []
  for (const record of found) {
    const key = record && (type === 'ip' ? cidrOf(record.key) : record.key)
    if (record === undefined || key === undefined || (type === 'integer' && !/^-?\d+$/.test(key)))
      return void context.lock(object, f5RulesMessages.badRecord({ name, index: records.length + 1 }))
    records.push({ key, value: record.value })
  }
  return { name, type, records }
}

function internalRecords(object: F5Object): (GroupRecord | undefined)[] {
  return (entryOf(object, 'records')?.entries ?? []).map((record) =>
    record.words.length > 0 ? undefined : { key: record.key, value: entryOf(record, 'data')?.words.join(' ') ?? '' },
  )
}

/** Looks in the BIG-IP's file store, which a UCS archive has, and beside the imported file. */
function externalRecords(
  baseName: string,
  file: F5Object | undefined,
  { files }: Context,
): (GroupRecord | undefined)[] | undefined {
  const stored = valueOf(file, 'cache-path') ?? ''
  for (const path of stored.startsWith('/config/filestore/') ? [stored, baseName] : [baseName]) {
    if (!/^[\w:./-]+$/.test(path) || path.includes('..')) continue
    const read = files.read(path)
    if (typeof read === 'string' || read.length !== 1 || read[0]!.text.includes('PRIVATE KEY-----')) continue
    const lines = read[0]!.text.split(/[\r\n]/).map((line) => line.trim())
    return lines.filter((line) => line !== '').map((line) => recordOf(line, valueOf(file, 'separator') ?? ':='))
  }
  return undefined
}

const quoted = /^"(?:[^"\\]|\\["\\])*"/
const maxLineLength = 65_536

function recordOf(line: string, separator: string): GroupRecord | undefined {
  if (line.length > maxLineLength) return undefined
  const text = line.replace(/,$/, '')
  const at = text.indexOf(separator, quoted.exec(text)?.[0].length)
  const key = unquote((at < 0 ? text : text.slice(0, at)).trim())
  const value = at < 0 ? '' : unquote(text.slice(at + separator.length).trim())
  return key === undefined || value === undefined ? undefined : { key, value }
}

function unquote(text: string): string | undefined {
  if (!/[",]/.test(text)) return text
  return quoted.exec(text)?.[0] === text ? text.slice(1, -1).replaceAll(/\\(.)/g, '$1') : undefined
}

/** The name of a map for scripts. undefined: a record does not fit in a map. */
export function mapOf(
  { name, records }: DataGroup,
  match: 'exact' | 'prefix' | 'cidr',
  context: Context,
): string | undefined {
  return context.once(`data group map ${match} ${name}`, () => {
    if (!records.every(({ key, value }) => /^[ -~]{1,1024}$/.test(key) && /^[ -~]{0,1024}$/.test(value)))
      return undefined
    return context.add('maps', name, {
      entries: records.map(({ key, value }) => ({ [match === 'cidr' ? 'network' : match]: key, value })),
    })
  })
}
