/** The persistence profile of a virtual server as the `persistence` of each pool that it uses. Pure. */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import { duration, given, type Part } from '../../draft/draft.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, shortName, valueOf, type Entry, type F5Object } from '../file/objects.ts'
import { numberOf, properties, reportRest } from './properties.ts'

const builtIns = new Set([
  'cookie',
  'source_addr',
  'dest_addr',
  'hash',
  'host',
  'msrdp',
  'sip_info',
  'ssl',
  'universal',
])
const maxSeconds = 24 * 86_400
const matchAcross = ['match-across-services', 'match-across-virtuals', 'match-across-pools']

// Haechi always shares its session table, and its cookie never reveals a member's address.
const profileProperties = properties(
  `timeout mirror method cookie-name expiration httponly secure rule map-proxies cookie-encryption
  cookie-encryption-passphrase encrypt-cookie-poolname`,
  'mask=255.255.255.255 hash-algorithm=default',
)
const tableProperties = {
  ...profileProperties,
  handled: new Set([...profileProperties.handled, ...matchAcross, 'has-session-dir']),
}

export function persistenceFields(pool: F5Object, virtual: Virtual, context: Context): Part | undefined {
  const items = entryOf(virtual.object, 'persist')?.entries ?? []
  const chosen = items.find((item) => valueOf(item, 'default') === 'yes') ?? items[0]
  if (chosen === undefined) return undefined
  const others = items.filter((item) => item !== chosen).map(({ key }) => key)
  for (const name of [...others, valueOf(virtual.object, 'fallback-persistence')])
    if (name !== undefined) context.note('skipped', chosen, ltmPoolsMessages.onePersistence({ name }))
  const profile = profileOf(chosen, virtual.object, context)
  if (profile === undefined) return undefined
  const key = keyOf(profile, virtual, context)
  const isRdp = key['type'] === 'rdp-cookie'
  reportRest(profile, key['type'] === 'cookie' ? profileProperties : tableProperties, 'noted', context)
  if (key['type'] === 'cookie') return { persistence: insertedCookie(profile, pool, context) }
  const seconds = numberOf(profile, 'timeout', /^(ssl|msrdp)$/.test(profile.type) ? 300 : 180, maxSeconds, context)
  const persistence = given({
    ...key,
    ttl: duration((seconds || maxSeconds) * 1000),
    group: groupOf(profile, String(key['type']), virtual, context),
  })
  const hasBroker = isRdp && !/^(no|false|disabled)$/.test(valueOf(profile, 'has-session-dir') ?? 'yes')
  return { persistence, ...(hasBroker && { rdpRoutingToken: true }) }
}

/** The profile with all inherited properties. Its `type` lacks `ltm persistence`. */
function profileOf(item: Entry, virtual: F5Object, context: Context): F5Object | undefined {
  const object = context.config.find('ltm persistence', item.key, virtual)
  const own = object && context.config.inherit(object)
  const name = own === undefined ? shortName(item.key) : own.parent
  if (name !== undefined && !builtIns.has(name))
    context.note('skipped', item, ltmPoolsMessages.missing({ type: 'ltm persistence', name }))
  if (own !== undefined) return { ...own, type: own.type.slice('ltm persistence '.length) }
  return builtIns.has(name!) ? { ...item, name: item.key, type: name!.replace('_', '-'), entries: [] } : undefined
}

/** What identifies a client. */
function keyOf(profile: F5Object, { protocol }: Virtual, context: Context): Part {
  const source = { type: 'source', ipv6PrefixLength: 128 }
  const ruleKey = keyOfRule(profile, context)
  if (profile.type === 'source-addr') return source
  if (profile.type === 'msrdp' && protocol === 'tcp') return { type: 'rdp-cookie' }
  const method = profile.type === 'cookie' ? (valueOf(profile, 'method') ?? 'insert') : undefined
  const cookieName = valueOf(profile, 'cookie-name')
  let key: Part = ruleKey ?? source
  if (!protocol.startsWith('http')) key = source
  else if (method === 'insert') return { type: 'cookie' }
  else if (method !== undefined)
    key = method !== 'rewrite' && cookieName ? { type: 'app-cookie', cookieName } : { type: 'cookie' }
  else if (profile.type === 'host') key = { type: 'header', header: 'Host' }
  const name = `${profile.type} ${method ?? ''}`.trim()
  context.note('differs', profile, ltmPoolsMessages.persistence({ name, type: String(key['type']) }))
  return key
}

const keyCommand =
  /\[HTTP::(cookie|header) (?:(?:value|exists) )?"?(?!(?:sanitize|remove|names|count)\b)([\w.-]+)"? ?\]/g
const persistWord = /^(|when|HTTP_REQUEST|HTTP_RESPONSE|if|ne|!=|""|persist|add|uie|hash|\d+)$/

/** The cookie or header of a profile's iRule. A rule that does anything but persist on one of them locks. */
function keyOfRule(profile: F5Object, context: Context): Part | undefined {
  const rule = valueOf(profile, 'rule')
  if (rule === undefined) return undefined
  const body = context.config.find('ltm rule', rule, profile)?.body?.replace(/^[ \t]*#[^{}\n]*$/gm, '') ?? ''
  const keys = [...body.matchAll(keyCommand)]
  const [, kind, name] = keys[0] ?? []
  const words = body.replace(keyCommand, ' ').split(/[\s{}]+/)
  if (
    name !== undefined &&
    keys.every((key) => key[1] === kind && key[2] === name) &&
    words.every((word) => persistWord.test(word))
  )
    return kind === 'cookie' ? { type: 'app-cookie', cookieName: name } : { type: 'header', header: name }
  return void context.lock(entryOf(profile, 'rule')!, ltmPoolsMessages.unknown({ name: `rule ${rule}` }))
}

function insertedCookie(profile: F5Object, pool: F5Object, context: Context): Part {
  context.note('differs', profile, ltmPoolsMessages.cookie())
  // `d:h:m:s`, of which leading parts may be missing.
  const parts = (valueOf(profile, 'expiration') ?? '0').replace('session cookie', '0').split(':').toReversed()
  const seconds = parts.reduce((sum, part, index) => sum + Number(part) * ([1, 60, 3600, 86_400][index] ?? NaN), 0)
  const value = Math.min(seconds || 0, maxSeconds)
  if (value !== seconds)
    context.note('differs', profile, ltmPoolsMessages.number({ name: 'expiration', max: maxSeconds, value }))
  return {
    type: 'cookie',
    cookieName:
      valueOf(profile, 'cookie-name') || `BIGipServer${shortName(pool.name).replace(/[^\w.-]/g, '~')}`.slice(0, 128),
    cookie: given({
      maxAge: value === 0 ? undefined : duration(value * 1000),
      secure: valueOf(profile, 'secure') === 'disabled' ? 'never' : undefined,
      httpOnly: valueOf(profile, 'httponly') !== 'disabled',
      sameSite: 'unset',
      toMember: true,
    }),
  }
}

/** The persistence group: one per profile, or with only `match-across-services`, one per profile and virtual address. */
function groupOf(profile: F5Object, type: string, virtual: Virtual, context: Context): string | undefined {
  const [services, virtuals, pools] = matchAcross.map((name) => valueOf(profile, name) === 'enabled')
  if (!services && !virtuals && !pools) return undefined
  if (pools) context.note('differs', profile, ltmPoolsMessages.acrossPools())
  const scope = virtuals || pools ? '' : `${virtual.address}%${virtual.routeDomain}`
  return context.persistenceGroup(profile.name, `${type} ${scope}`)
}
