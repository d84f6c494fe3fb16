/** The source address that members see: the node's (automap), the client's (none), or one of a SNAT pool. Pure. */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import { transparentMessages } from '../../../../messages/en/transparent.ts'
import type { Part } from '../../draft/draft.ts'
import { routedAddress } from '../file/addresses.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, listOf, shortName, valueOf, type F5Object } from '../file/objects.ts'

type Translation = 'automap' | 'none' | { readonly owner: F5Object; readonly names: readonly string[] }

/** The listener's fields. */
export function sourceTranslation(virtual: Virtual, context: Context): Part {
  const { object } = virtual
  if (!mayUsePool(object) || translationOf(virtual, context) !== 'none') return {}
  context.note('differs', entryOf(object, 'source-address-translation') ?? object, transparentMessages.imported())
  return { transparent: true }
}

/** The `sourceAddresses` of the virtual server's pools. They become VIPs, because they float on a BIG-IP too. */
export function sourceAddressesOf(virtual: Virtual, context: Context): string[] | undefined {
  const translation = translationOf(virtual, context)
  if (typeof translation === 'string') return undefined
  const { owner, names } = translation
  const addresses = new Set<string>()
  for (const name of names) {
    const object = context.config.find('ltm snat-translation', name, owner)
    if (entryOf(object, 'disabled') !== undefined) continue
    const routed = routedAddress(valueOf(object, 'address') ?? name, owner, context.config)
    if (routed === undefined) context.lock(owner, ltmPoolsMessages.missing({ type: 'ltm snat-translation', name }))
    else addresses.add(routed.address)
  }
  if (addresses.size === 0) return void context.lock(owner, ltmPoolsMessages.unknown({ name: owner.name }))
  for (const address of addresses) context.add('vips', address, { address })
  context.note('differs', owner, ltmPoolsMessages.snatPool())
  return [...addresses]
}

function mayUsePool(virtual: F5Object): boolean {
  const rules = [...listOf(virtual, 'rules'), ...listOf(virtual, 'policies')]
  return valueOf(virtual, 'pool') !== undefined || rules.some((name) => shortName(name) !== '_sys_https_redirect')
}

function translationOf({ object, address }: Virtual, context: Context): Translation {
  const block = entryOf(object, 'source-address-translation')
  const pool = valueOf(block, 'pool') ?? valueOf(object, 'snatpool')
  const type = entryOf(block, 'type')?.words[0] ?? valueOf(object, 'snat') ?? (pool === undefined ? 'none' : 'snat')
  if (type === 'automap') return type
  if (type === 'snat' && pool !== undefined) return snatPool(pool, object, context)
  const everyone = address.includes(':') ? '::/0' : '0.0.0.0/0'
  if (type === 'none') return context.once(`default snat ${everyone}`, () => defaultSnat(everyone, context))
  context.lock(block ?? object, ltmPoolsMessages.unknown({ name: `source-address-translation ${type}` }))
  return 'automap'
}

function snatPool(name: string, user: F5Object, context: Context): Translation {
  const owner = context.config.find('ltm snatpool', name, user)
  if (owner !== undefined) return { owner, names: listOf(owner, 'members') }
  context.lock(user, ltmPoolsMessages.missing({ type: 'ltm snatpool', name }))
  return 'automap'
}

/** An `ltm snat` also translates the clients of virtual servers that have no translation of their own. */
function defaultSnat(everyone: string, context: Context): Translation {
  const all = context.config.all('ltm snat')
  const snat = all.find(
    (one) =>
      listOf(one, 'origins').includes(everyone) &&
      listOf(one, 'vlans').length === 0 &&
      entryOf(one, 'vlans-enabled') === undefined,
  )
  for (const other of all) {
    if (snat === undefined) context.note('skipped', other, ltmPoolsMessages.partialSnat({ name: other.name }))
    else if (other !== snat) context.note('skipped', other, ltmPoolsMessages.unsupported({ name: other.name }))
  }
  if (snat === undefined) return 'none'
  const [pool, name] = [valueOf(snat, 'snatpool'), valueOf(snat, 'translation')]
  if (pool !== undefined) return snatPool(pool, snat, context)
  if (name !== undefined) return { owner: snat, names: [name] }
  return entryOf(snat, 'automap') === undefined ? 'none' : 'automap'
}
