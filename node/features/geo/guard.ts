/** The guard of `geo` for requests. A listener without HTTP asks the same `GeoAccess` at accept. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import { GeoAccess } from '../../traffic/proxy/geo/access.ts'
import type { Locator } from '../../traffic/proxy/geo/locator.ts'
import { allowsMore, fieldsWhere, hasMore, type Guard } from '../../traffic/proxy/guards/guard.ts'

type Geo = Settings<'geo'>

/** By settings, so that the routes of a listener share its lists. */
const prepared = new WeakMap<Locator, WeakMap<Geo, GeoAccess>>()

const upperCase = (codes: readonly string[]): string[] => codes.map((code) => code.toUpperCase())
const allowedBy = ({ allowCountries, allowAsns }: Geo): (string | number)[] => [
  ...upperCase(allowCountries),
  ...allowAsns,
]

export const geoGuard: Guard<'geo'> = {
  prepare({ settings }, { locator }) {
    if (locator === undefined) return () => 'unknown'
    const access = prepared
      .getOrInsertComputed(locator, () => new WeakMap())
      .getOrInsertComputed(settings, () => new GeoAccess(settings, locator))
    return ({ address }) => (access.admitsClient(address) ? 'admit' : 'refuse')
  },
  weakenedFields({ settings: before }, { settings: after }) {
    const isWider = allowsMore(allowedBy(after), allowedBy(before))
    return fieldsWhere<Geo>({
      allowCountries: isWider,
      allowAsns: isWider,
      denyCountries: hasMore(upperCase(before.denyCountries), upperCase(after.denyCountries)),
      denyAsns: hasMore(before.denyAsns, after.denyAsns),
      allowPrivate: after.allowPrivate && !before.allowPrivate,
    })
  },
}
