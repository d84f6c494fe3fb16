/**
 * Parses a seed: the files on a volume that give a machine its first settings. The formats are `haechi.yaml`, NoCloud
 * (user-data, meta-data, network-config) and OpenStack's config drive. Pure.
 */
import type { Problem } from '../../node/config/schema/document.ts'
import { isExcludedSource } from '../../node/config/values/allowed-sources.ts'
import { readYaml, type YamlReading } from '../../node/config/yaml/yaml.ts'
import type { NumberedCard } from '../settings/cards.ts'
import { problemText, readSettings } from '../settings/read.ts'
import { isHost, readApiAddress, withoutFinalDot } from '../settings/rules.ts'
import { type Settings, SettingsSchema } from '../settings/schema.ts'
import { type CloudNetworkResult, type Fields, usableValues } from './cloud-cards.ts'
import { readInterfacesFile } from './cloud-interfaces.ts'
import { readCloudKeys } from './cloud-keys.ts'
import { isMime, readMime, type MimeReading } from './cloud-mime.ts'
import { readNetworkConfig, readOpenStackNetwork } from './cloud-network.ts'

/** Paths that are read from a volume when they are there. */
export const seedPaths = [
  'haechi.yaml',
  'user-data',
  'meta-data',
  'network-config',
  'openstack/latest/user_data',
  'openstack/latest/meta_data.json',
  'openstack/latest/network_data.json',
] as const
type ContentPath = `openstack/content/${string}`
export type SeedPath = (typeof seedPaths)[number] | ContentPath
export type SeedFiles = Partial<Readonly<Record<SeedPath, string>>>

export type Seed =
  /** `named`: the fields that the seed sets; the rest are defaults. `notices`: messages about ignored content. */
  | {
      readonly ok: true
      readonly settings: Settings
      readonly named: readonly string[]
      readonly file: string
      readonly notices: readonly string[]
    }
  /** Each problem is a line for people that names file, line and field. */
  | { readonly ok: false; readonly file: string; readonly problems: readonly string[] }

const metaDataPath = 'openstack/latest/meta_data.json'
const networkDataPath = 'openstack/latest/network_data.json'
/** Limits the notices to a few screen pages. */
const noticeLimits = { count: 20, characters: 400 }

/** Unpacks the volume's user-data for `readSeed`, if it is a MIME message. */
export async function readSeedMime(label: string, files: SeedFiles): Promise<MimeReading | undefined> {
  const text = files[label.toLowerCase() === 'cidata' ? 'user-data' : 'openstack/latest/user_data'] ?? ''
  return isMime(text) ? readMime(text) : undefined
}

/** Undefined when the volume holds no seed. `label`: of the file system. */
export function readSeed(
  label: string,
  files: SeedFiles,
  cards: readonly NumberedCard[] = [],
  mime?: MimeReading,
): Seed | undefined {
  const base: Base = { cards, notices: [] }
  if (files['haechi.yaml'] !== undefined) return combine('haechi.yaml', files['haechi.yaml'], base)
  const isNoCloud = label.toLowerCase() === 'cidata'
  if (isNoCloud && (files['user-data'] !== undefined || files['network-config'] !== undefined)) {
    const meta = yamlFields('meta-data', files['meta-data'])
    if ('problems' in meta) return meta
    hostnameFrom(base, meta.fields['local-hostname'] ?? meta.fields['hostname'])
    keysFrom(base, 'meta-data', meta.fields['public-keys'])
    const interfaces = meta.fields['network-interfaces']
    if (typeof interfaces === 'string' && isEmpty(files['network-config'])) {
      interfacesFrom(base, 'meta-data', interfaces)
    }
    const fault = networkFrom(base, 'network-config', files['network-config'], readNetworkConfig)
    return fault ?? readUserData('user-data', files['user-data'], base, mime)
  }
  if (label.toLowerCase() === 'config-2') {
    const meta = yamlFields(metaDataPath, files[metaDataPath])
    if ('problems' in meta) return meta
    hostnameFrom(base, meta.fields['hostname'] ?? meta.fields['name'])
    keysFrom(base, metaDataPath, meta.fields['public_keys'])
    const content = networkContentPath(files)
    if (content !== undefined) interfacesFrom(base, content, files[content])
    const fault = networkFrom(base, networkDataPath, files[networkDataPath], readOpenStackNetwork)
    return fault ?? readUserData('openstack/latest/user_data', files['openstack/latest/user_data'], base, mime)
  }
  return undefined
}

/** The further file to read from a config drive without network_data.json: the one that meta_data.json points to. */
export function networkContentPath(files: SeedFiles): ContentPath | undefined {
  const meta = yamlFields(metaDataPath, files[metaDataPath])
  if ('problems' in meta || !isEmpty(files[networkDataPath])) return undefined
  const path = (meta.fields['network_config'] as Fields | null | undefined)?.['content_path']
  const name = /^\/?content\/([\w-]{1,64})$/.exec(String(path))?.[1]
  return name === undefined ? undefined : `openstack/content/${name}`
}

/** Settings from the seed's files other than the user data. */
interface Base {
  /** The cards of this machine. */
  readonly cards: readonly NumberedCard[]
  hostname?: string
  keys?: readonly string[]
  keysFile?: string
  network?: Fields
  networkFile?: string
  readonly notices: string[]
}

function readUserData(file: string, text: string | undefined, base: Base, read: MimeReading | undefined): Seed {
  if (read === undefined) return combine(file, text, base)
  if ('fault' in read) return { ok: false, file, problems: [`${file}: ${read.fault}`] }
  base.notices.push(...read.notices.map((notice) => `${file}: ${notice}`))
  return combine(file, read.text, base)
}

/** `text`: settings as in haechi.yaml, or a #cloud-config with them under `haechi`. They override the base. */
function combine(file: string, text: string | undefined, base: Base): Seed {
  const refuse = (problems: readonly string[]): Seed => ({ ok: false, file, problems })
  const { notices } = base
  let own: Fields = {}
  let prefix = ''
  let locate: Extract<YamlReading, { ok: true }>['locate'] | undefined
  if (text?.startsWith('#!') === true)
    return refuse([
      `${file}: is a script; expected the settings as in haechi.yaml, or #cloud-config with them under "haechi"`,
    ])
  if (text !== undefined && (file === 'haechi.yaml' ? text.trim() !== '' : !isEmpty(text))) {
    const read = readYaml(text)
    if (!read.ok) return refuse(read.problems.map((problem) => `${file}: ${problemText(problem)}`))
    locate = read.locate
    if (typeof read.value !== 'object' || read.value === null || Array.isArray(read.value))
      return refuse([`${file}: expected settings such as "hostname: node1"`])
    own = read.value as Fields
    if (isCloudConfig(text, own)) {
      const { haechi, hostname, fqdn, ssh_authorized_keys: keys, ntp, ...others } = own
      hostnameFrom(base, hostname ?? fqdn)
      keysFrom(base, file, keys)
      if (Object.keys(others).length > 0)
        notices.push(
          `${file}: ${Object.keys(others).join(', ').slice(0, 300)} ${Object.keys(others).length === 1 ? 'has' : 'have'} no effect here`,
        )
      const servers = timeServersOf(file, ntp, notices)
      if (haechi !== undefined && (typeof haechi !== 'object' || haechi === null || Array.isArray(haechi)))
        return refuse([`${file}: haechi: expected settings as in haechi.yaml`])
      own = { ...(servers === undefined ? {} : { time: { servers } }), ...(haechi as Fields | undefined) }
      prefix = '/haechi'
    }
  }
  if (JSON.stringify(own['network']) === '{"config":"disabled"}') {
    const { network: _, ...rest } = own
    own = rest
    notices.push(`${file}: "network: {config: disabled}" has no effect here`)
  }
  const value: Fields = {
    ...(base.hostname === undefined ? {} : { hostname: base.hostname }),
    ...(base.network === undefined ? {} : { network: base.network }),
    // Keys alone do not enable ssh.
    ...(base.keys === undefined ? {} : { ssh: { keys: base.keys } }),
    ...own,
  }
  // `ssh: {enabled: true}` with the keys that the hypervisor gave.
  const { ssh } = own as { ssh?: Fields | null }
  if (base.keys !== undefined && typeof ssh === 'object' && ssh !== null && ssh['keys'] === undefined)
    value['ssh'] = { ...ssh, keys: base.keys }
  // Allowed sources alone add to the hypervisor's network instead of replacing it.
  if (Object.keys(own['network'] ?? {}).join() === 'allowedSources')
    value['network'] = { ...base.network, ...(own['network'] as Fields) }
  const result = readSettings(value)
  if (result.ok) {
    notices.unshift(...joinNotices(file, result.settings))
    return { ok: true, settings: result.settings, named: Object.keys(value), file, notices: limited(notices) }
  }
  return refuse(
    result.problems.map((problem) => {
      const section = problem.field.split('/')[1] ?? ''
      if (section === 'network' && own['network'] === undefined && base.networkFile !== undefined)
        return `${base.networkFile}: ${problemText(problem)}`
      const isCloudKey = problem.field.startsWith('/ssh/keys/') && ssh?.['keys'] === undefined
      if (isCloudKey && base.keysFile !== undefined) return `${base.keysFile}: ${problemText(problem)}`
      const at: Problem =
        locate === undefined ? problem : { ...problem, ...locate({ ...problem, field: prefix + problem.field }) }
      return `${file}: ${problemText(at)}`
    }),
  )
}

/** Not an error: the machine can still join, and a rejected seed would leave it without its addresses. */
function joinNotices(file: string, { network, cluster }: Settings): string[] {
  const host = cluster?.join?.role === 'node' ? readApiAddress(cluster.join.address ?? '')?.host : undefined
  if (host === undefined || !isExcludedSource(host, network.allowedSources?.console)) return []
  return [
    `${file}: network.allowedSources.console lacks ${host}; the other machines of the cluster need the API of this node`,
  ]
}

/** Behind a byte order mark or blank lines the header counts too, unless the file consists of our own settings. */
function isCloudConfig(text: string, fields: Fields): boolean {
  if (text.startsWith('#cloud-config')) return true
  const isOurs = Object.keys(fields).every((key) => Object.hasOwn(SettingsSchema.properties, key))
  return !isOurs && text.trimStart().startsWith('#cloud-config')
}

/** Whether a file is missing, or has nothing but comments and document markers. */
function isEmpty(text = ''): boolean {
  return text.split(/[\r\n]/).every((line) => /^(?:---|\.\.\.|null|~)?\s*(?:#|$)/.test(line.trim()))
}

function limited(notices: readonly string[]): string[] {
  const { count, characters } = noticeLimits
  const lines = notices.slice(0, count).map((notice) => notice.replaceAll(/\p{Cc}/gu, ' ').slice(0, characters))
  return notices.length > count ? [...lines, `and ${notices.length - count} more notices`] : lines
}

/** `servers`, then `pools`: systemd-timesyncd takes the name of a pool like that of a server. */
function timeServersOf(file: string, ntp: unknown, notices: string[]): string[] | undefined {
  if (typeof ntp !== 'object' || ntp === null) return undefined
  const { servers, pools, ...others } = ntp as Fields
  const unused = Object.keys(others).filter((key) => key !== 'enabled' || others[key] === false)
  const skipped = unused.length === 0 ? [] : [`skipped ${unused.map((key) => `ntp.${key}`).join(', ')}`]
  const names = [servers ?? [], pools ?? []].flat().map((name) => withoutFinalDot(String(name)))
  const usable = usableValues('NTP servers', names, isHost, skipped)
  notices.push(...skipped.map((notice) => `${file}: ${notice}`))
  return usable.length === 0 && !Array.isArray(servers) ? undefined : usable
}

function yamlFields(
  file: string,
  text: string | undefined,
): { readonly fields: Fields } | Extract<Seed, { ok: false }> {
  if (text === undefined || isEmpty(text)) return { fields: {} }
  const read = readYaml(text)
  if (!read.ok) return { ok: false, file, problems: read.problems.map((problem) => `${file}: ${problemText(problem)}`) }
  // Some programs accept plain text as meta-data, but Haechi needs a mapping.
  return {
    fields:
      typeof read.value === 'object' && read.value !== null && !Array.isArray(read.value) ? (read.value as Fields) : {},
  }
}

function networkFrom(
  base: Base,
  file: string,
  text: string | undefined,
  read: (value: unknown, cards: readonly NumberedCard[]) => CloudNetworkResult,
): Seed | undefined {
  if (isEmpty(text)) return undefined
  const parsed = yamlFields(file, text)
  if ('problems' in parsed) return parsed
  const result = read(parsed.fields, base.cards)
  if (!result.ok) return { ok: false, file, problems: [`${file}: ${result.message}`] }
  takeNetwork(base, file, result)
  return undefined
}

/** A fault in this file does not reject the seed: the network is skipped with a notice, and the machine uses DHCP. */
function interfacesFrom(base: Base, file: string, text: string | undefined): void {
  const skip = (cause: string): void => void base.notices.push(`${file}: the network settings were skipped: ${cause}`)
  if (text === undefined) return skip('the file is missing')
  // Proxmox puts a custom network snippet in the same place, whatever its format.
  const yaml = /^\s*(?:network|version):/m.test(text) ? yamlFields(file, text) : undefined
  if (yaml !== undefined && 'problems' in yaml) return skip(yaml.problems[0]!)
  const result = yaml === undefined ? readInterfacesFile(text, base.cards) : readNetworkConfig(yaml.fields, base.cards)
  if (!result.ok) return skip(result.message)
  const checked = readSettings({ network: result.network ?? {} })
  return checked.ok ? takeNetwork(base, file, result) : skip(problemText(checked.problems[0]!))
}

function takeNetwork(base: Base, file: string, { network, notices }: Extract<CloudNetworkResult, { ok: true }>): void {
  for (const notice of notices) base.notices.push(`${file}: ${notice}`)
  if (network === undefined) return
  base.network = { ...network }
  base.networkFile = file
}

/** The first label of a name, as far as it can be a node's name. */
function hostnameFrom(base: Base, name: unknown): void {
  if (typeof name !== 'string') return
  const label = name
    .toLowerCase()
    .split('.', 1)[0]!
    .replaceAll(/[^a-z0-9-]/g, '-')
    .replaceAll(/^-+|-+$/g, '')
    .slice(0, 63)
  if (label !== '') base.hostname = label
}

function keysFrom(base: Base, file: string, value: unknown): void {
  const notices: string[] = []
  const keys = readCloudKeys(value, notices)
  base.notices.push(...notices.map((notice) => `${file}: ${notice}`))
  if (keys === undefined) return
  base.keys = keys
  base.keysFile = file
}
