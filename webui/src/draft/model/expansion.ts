/** Between the stored document, which the draft holds, and its expansion, which pages show and edit. Pure. */
import type { AnyDocument, ConfigurationDocument, ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { originOf } from '../../../../node/config/expansion/origins.ts'
import { fieldInSite } from '../../../../node/config/expansion/own-pools.ts'
import { withExpandedEdits, type WriteBack } from '../../../../node/config/expansion/write-back.ts'
import { revisionOf } from './revisions.ts'

export { revisionOf }

/** For a document in which edits of pools have taken one out of its site: the document before these edits. */
const starts = new WeakMap<ConfigurationDocument, ConfigurationDocument>()

/**
 * Stores a change of the expanded document. A pool with a value that a site cannot hold, such as an emptied number,
 * leaves its site. Successive edits of pools are therefore stored as one, so that it returns with the next keystroke.
 */
export function withEdit(stored: ConfigurationDocument, change: (document: AnyDocument) => AnyDocument): WriteBack {
  const { expanded: shown, expansion } = revisionOf(stored)
  const edited = change(shown) as ExpandedDocument
  const sections = Object.keys({ ...shown, ...edited }) as (keyof AnyDocument)[]
  if (sections.some((key) => key !== 'pools' && shown[key] !== edited[key])) return withExpandedEdits(expansion, edited)
  const start = revisionOf(starts.get(stored) ?? stored)
  const result = withExpandedEdits(start.expansion, { ...start.expanded, pools: edited.pools })
  const own = new Set(start.expanded.pools.slice(start.stored.pools.length).map(({ name }) => name))
  if (result.ok && result.document.pools.some(({ name }) => own.has(name))) starts.set(result.document, start.stored)
  return result
}

/** The pointer of the field that shows a value of the stored document. The reverse of `storedPointer`. */
export function shownPointer(stored: ConfigurationDocument, pointer: string): string {
  const { expansion } = revisionOf(stored)
  const { listeners, pools } = expansion.document
  const [, at, routeAt, inRoute = ''] = /^\/listeners\/(\d+)\/routes\/(\d+)(.*)$/.exec(pointer) ?? []
  const route = stored.listeners[Number(at)]?.routes[Number(routeAt)]
  if (route !== undefined) return `/listeners/${at}/routes/${listeners[Number(at)]!.routes.indexOf(route)}${inRoute}`
  const [, site, owner = '', field, rest = ''] =
    /^\/sites\/(\d+)(\/paths\/\d+(?:\/canary)?|\/canary|\/routes\/\d+)?\/(\w+)(.*)$/.exec(pointer) ?? []
  if (site === undefined) return pointer
  const isOfOwner = (object: object): boolean => {
    const origin = originOf(expansion, object)
    return origin?.index === Number(site) && origin.field === owner
  }
  if (owner.startsWith('/routes/')) {
    const index = listeners.findIndex(({ routes }) => routes.some(isOfOwner))
    return index < 0
      ? pointer
      : `/listeners/${index}/routes/${listeners[index]!.routes.findIndex(isOfOwner)}/${field}${rest}`
  }
  const index = pools.findIndex(isOfOwner)
  const name = Object.keys(pools[index] ?? {}).find((key) => key !== 'name' && fieldInSite(key) === field)
  return name === undefined ? pointer : `/pools/${index}/${name}${rest}`
}
