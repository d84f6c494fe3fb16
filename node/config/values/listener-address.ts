/** Finds the address of a listener, in constant time, because thousands of listeners may each have a VIP. */

type Vips = readonly { readonly name: string; readonly address: string }[]

/** Returns a function that gives a listener's own address or that of its VIP; empty if the VIP does not exist. */
export function listenerAddresses(
  vips: Vips,
): (listener: { readonly address?: string; readonly vip?: string }) => string {
  const byName = new Map(vips.map(({ name, address }) => [name, address]))
  return ({ address, vip = '' }) => address ?? byName.get(vip) ?? ''
}
