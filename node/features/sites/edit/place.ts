/** Reads where a site is to listen. Pure. */
import { freeName } from '../../../config/sites/route-hosts.ts'
import { readAddress } from '../../../config/values/address.ts'
import type { ListenerPlace } from '../../../config/values/listener-address.ts'
import type { PublishBody } from '../api-schemas.ts'
import { SiteDraft } from './draft.ts'
import { siteMessages } from '../messages/en.ts'

/** The VIP or address that a request names. A new VIP is added to the draft. */
export function placeOf(
  draft: SiteDraft,
  { vip, address, newVip }: Pick<PublishBody, 'vip' | 'address' | 'newVip'>,
): ListenerPlace | undefined {
  const { out } = draft
  const { vips } = draft.stored
  const names = vips.map(({ name }) => name)
  if ([vip, address, newVip].filter((one) => one !== undefined).length > 1)
    return out.refuse('/vip', siteMessages.exactlyOne({ fields: ['vip', 'address', 'newVip'] }))
  if (newVip !== undefined) {
    const name = freeName('main', new Set(names))
    const [, bare = newVip, prefix] = /^(.*)\/(\d+)$/.exec(newVip) ?? []
    out.trace(`/vips/${vips.length}`, '/newVip')
    out.steps.push(siteMessages.addsVip({ name, address: newVip }))
    // The sites that name no place have been on all addresses, and would move to the first VIP.
    for (const site of vips.length === 0 ? [...draft.expansion.sites.values()].map((one) => one.site.entry) : [])
      if ((site.listen ?? site.listeners) === undefined)
        draft.replaceEntry(site, { ...site, listen: [{ address: '0.0.0.0' }] })
    const added = { name, address: canonical(bare), ...(prefix === undefined ? {} : { prefixLength: Number(prefix) }) }
    draft.set({ vips: [...vips, added as (typeof vips)[number]] })
    return { vip: name }
  }
  if (address !== undefined) {
    const read = readAddress(address)
    if (!read.ok) return out.refuse('/address', siteMessages.invalidAddress({ text: address }))
    const name = vips.find((one) => one.address === read.address)?.name
    return name === undefined ? { address: read.address } : { vip: name }
  }
  const chosen = vip === undefined && vips.length === 1 ? names[0] : names.find((name) => name === vip)
  return chosen === undefined
    ? out.refuse('/vip', vips.length === 0 ? siteMessages.noVip() : siteMessages.chooseVip({ names }))
    : { vip: chosen }
}

/** An invalid address is left to the validation of the document. */
function canonical(text: string): string {
  const read = readAddress(text)
  return read.ok ? read.address : text
}
