/** Builds URLs from evaluated templates. An inserted value stays inside the component where it stands. Pure. */
import { percentEncode } from './escape.ts'
import type { Piece, PieceKind } from './scope.ts'

const invisible = /[^!-~]/g
const unsafeInEncodedPath = /[^!-~]|[?#\\]|%(?![\dA-Fa-f]{2})/g
const unsafeInComponent = /[^\w.~:/-]/g

const unsafeInPath: Readonly<Record<PieceKind, RegExp>> = {
  literal: invisible,
  host: unsafeInComponent,
  path: unsafeInEncodedPath,
  query: unsafeInEncodedPath,
  target: /[^!-~]|[#\\]/g,
  data: unsafeInComponent,
}

/** Matches a dot segment in every spelling that some server resolves. */
const dotSegment = /(?:[/\\]|%2f|%5c)(?:\.|%2e){1,2}(?:$|[/\\;]|%2f|%5c|%3b)/i
const authority = /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d{0,5})?$/i
const endsInAuthority = /^(?:[a-z][a-z\d+.-]*:)?\/\/[^/?#]*$/i
const onlyScheme = /^(?:[a-z][a-z\d+.-]*:?)?$/i

/** Joins the pieces from `from` on to `start`, as a path with an optional query and fragment. */
function appendPath(start: string, pieces: readonly Piece[], from: number): string {
  let url = start
  for (let i = from; i < pieces.length; i++) {
    const { text, kind, isRaw } = pieces[i]!
    let unsafe = unsafeInPath[kind]
    if (kind !== 'literal' && isRaw !== true && /[?#]/.test(url)) {
      if (kind === 'query' && /[?&]$/.test(url)) unsafe = invisible
      else unsafe = kind === 'path' ? /[^\w.~:/%-]|%(?![\dA-Fa-f]{2})/g : unsafeInComponent
    } else if (kind === 'path' && /[?#]/.test(url)) unsafe = /[^!-~]|[&#\\]/g
    url += text.replace(unsafe, percentEncode)
  }
  return url
}

/** Drops the `?` or `&` before an empty `$query`. */
export function withoutEmptyQuery(url: string): string {
  const query = url.indexOf('?')
  return query >= 0 && (query === url.length - 1 || url.endsWith('&')) ? url.slice(0, -1) : url
}

/**
 * A request target that starts with a slash.
 * @param keepsSlashes it may start with several
 * @returns undefined: it has a dot segment, or there are no pieces
 */
export function targetOf(pieces: readonly Piece[] | undefined, keepsSlashes = false): string | undefined {
  if (pieces === undefined) return undefined
  const target = appendPath('', pieces, 0)
    .replace(keepsSlashes ? /^\/?/ : /^\/*/, '/')
    .replaceAll('#', '%23')
  const query = target.indexOf('?')
  return dotSegment.test(query < 0 ? target : target.slice(0, query)) ? undefined : target
}

/** A query with its `?`; empty if it has nothing else. */
export function queryOf(pieces: readonly Piece[]): string {
  return withoutEmptyQuery(appendPath('?', pieces, 0)).replaceAll('#', '%23')
}

/** A Host value. @returns undefined: it is not a host with an optional port */
export function hostOf(text: string | undefined): string | undefined {
  return text !== undefined && text.length <= 260 && authority.test(text) ? text : undefined
}

/**
 * A Location. Only the operator's text can begin an authority, and other values than the request's own host can only
 * be one label before a fixed domain.
 * @returns undefined: a value would choose the host, or the result is empty
 */
export function locationOf(pieces: readonly Piece[] | undefined): string | undefined {
  if (pieces === undefined) return undefined
  let start = ''
  let at = 0
  for (; at < pieces.length; at++) {
    const { text, kind } = pieces[at]!
    const following = pieces[at + 1]?.kind === 'literal' ? pieces[at + 1]!.text : ''
    if (endsInAuthority.test(start)) {
      const beginsLabel = /[/.-]$/.test(start)
      if (kind !== 'literal' && text.startsWith('/') && !beginsLabel) break
      if (!fitsAuthority(text, kind, beginsLabel, following)) return undefined
      start += kind === 'host' && /^[\da-f]*:[\da-f]*:/.test(text) ? `[${text}]` : text
    } else if (start === '' && following.startsWith('://')) {
      if (kind !== 'literal' && !/^https?$/.test(text)) return undefined
      start = text
    } else if (kind === 'literal' && onlyScheme.test(start)) start += text
    else break
  }
  const url = withoutEmptyQuery(appendPath(start.replace(invisible, percentEncode), pieces, at))
  const host = /^(?:[a-z][a-z\d+.-]*:)?\/\/([^/?#]*)/i.exec(start)?.[1]
  if (host !== undefined) return hostOf(host) === undefined ? undefined : url
  if (url === '') return undefined
  return at === pieces.length || start.startsWith('?') ? url : url.replace(/^[/\\]*/, '/')
}

function fitsAuthority(text: string, kind: PieceKind, beginsLabel: boolean, following: string): boolean {
  if (kind === 'literal') return true
  if (kind === 'host') return /^[\w.:[\]-]*$/.test(text)
  return beginsLabel ? /^[\w-]{1,63}$/.test(text) && /^[\w-]*(\.[\w-]+){2}/.test(following) : text === ''
}
