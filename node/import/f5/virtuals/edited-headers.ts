/** Routes and scripts read a header as the client sent it, even if the HTTP profile erases or inserts it. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import type { Part, Source } from '../../draft/draft.ts'
import type { Context } from '../file/context.ts'

type Named = readonly { readonly name: string }[]

/** Locks if a rule depends on such a header, which a client could then forge. */
export function lockForEditedHeaders(listener: Part, source: Source, context: Context): void {
  const edits = listener['headers'] as { removeRequest?: readonly string[]; setRequest?: Named } | undefined
  const routes = (listener['routes'] ?? []) as readonly { match?: { headers?: Named } }[]
  const { maps, scripts } = context.draft
  const isUsed = (header: string): boolean => {
    const text = JSON.stringify([routes, maps.map(({ key }) => key), scripts]).toLowerCase()
    return (
      [`{header.${header}}`, `'${header}'`].some((use) => text.includes(use)) ||
      routes.some(({ match }) => match?.headers?.some(({ name }) => name.toLowerCase() === header))
    )
  }
  const check = (property: string, name: string): void => {
    if (isUsed(name.toLowerCase())) context.lock(source, bigipMessages.editedHeader({ what: property, name }))
  }
  for (const name of edits?.removeRequest ?? []) check('header-erase', name)
  for (const { name } of edits?.setRequest ?? []) check('header-insert', name)
}
