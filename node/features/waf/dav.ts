/** The paths of WebDAV, CalDAV and CardDAV, which have the names of users and of their collections. Pure. */
import { isScript } from './generalize.ts'

const davMethods = new Set('PROPFIND PROPPATCH REPORT MKCOL MKCALENDAR COPY MOVE LOCK UNLOCK ACL'.split(' '))
const itemTypes = new Set(['text/calendar', 'text/vcard', 'text/x-vcard'])

export const isDavMethod = (method: string): boolean => davMethods.has(method)

/** Whether the request stores an event or a contact. */
export const isDavItem = ({
  method,
  contentType,
}: {
  readonly method: string
  readonly contentType: string
}): boolean => method === 'PUT' && itemTypes.has(contentType)

/** Replaces `USER/COLLECTION/ITEM` at the end of a pattern with wildcards. */
export function anyDavItem(pattern: string): string {
  const segments = pattern.split('/')
  const isName = (segment: string, i: number): boolean =>
    i >= segments.length - 3 && segment !== '' && !isScript(segment)
  return segments.map((segment, i) => (isName(segment, i) ? '*' : segment)).join('/')
}

/** The folder of all users: the path before the segment with this user's name. Undefined: there is no such segment. */
export function homesOf(path: string, user: string): string | undefined {
  const segments = path.split('/')
  const spellings = [user, encodeURIComponent(user)].map((name) => name.toLowerCase())
  const at = user === '' ? -1 : segments.findIndex((segment) => spellings.includes(segment.toLowerCase()))
  return at < 0 ? undefined : `${segments.slice(0, at).join('/')}/`
}
