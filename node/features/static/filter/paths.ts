/** Converts between request targets and file paths. */
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Matcher } from '../../../traffic/proxy/route/matcher.ts'
import { isNormal, pathEndOf } from '../../../traffic/proxy/route/path.ts'
import { dotSegment } from '../values.ts'

const maxPathLength = 1024
const slash = 0x2f

/** The decoded path after rewrites. @returns undefined: it names no file */
export function filePathOf(head: Head): string | undefined {
  const { target } = head
  if (target === undefined) return head.targetEmpty ? '/' : decodePath(head.buffer, head.targetStart, head.targetEnd)
  return decodePath(Buffer.isBuffer(target) ? target : Buffer.from(target), 0, target.length)
}

/** The decoded path that selected the route, once `matcher` has matched the request. */
export function requestPathOf({ path, pathStart, pathEnd }: Matcher): string | undefined {
  return decodePath(Buffer.from(path.subarray(pathStart, pathEnd)), 0, pathEnd - pathStart)
}

/** The decoded path that the client asked for, if rules have changed it. */
export function arrivedPathOf({ originalTarget: target, beforeRules }: Head): string | undefined {
  if (target === undefined || beforeRules === undefined) return undefined
  return decodePath(Buffer.from(target, 'latin1'), 0, target.length)
}

/** The URL of a directory with its final slash. Rules will run again on it. */
export function directoryUrlOf(head: Head, requestPath: string): string {
  const arrived = arrivedPathOf(head)
  if (arrived === undefined || arrived.endsWith('/')) return `${encodePath(requestPath)}/${queryOf(head)}`
  return `${encodePath(arrived)}/${head.originalTarget!.replace(/^[^?]*/, '')}`
}

/** With its `?`, or empty. */
export function queryOf({ buffer, targetStart, targetEnd }: Head): string {
  return buffer.toString('latin1', pathEndOf(buffer, targetStart, targetEnd), targetEnd)
}

export function encodePath(path: string): string {
  return encodeURI(path).replaceAll(/[?#]/g, encodeURIComponent)
}

/** Decodes exactly once. An encoded slash is never a separator, and dot segments are never resolved here. */
function decodePath(target: Buffer, start: number, targetEnd: number): string | undefined {
  if (target[start] !== slash) return undefined
  const end = pathEndOf(target, start, targetEnd)
  let path = target.toString('utf8', start, end)
  if (!isNormal(target, start, end)) {
    if (/%2f|%00/i.test(path)) return undefined
    try {
      path = decodeURIComponent(path).replaceAll(/\/{2,}/g, '/')
    } catch {
      return undefined
    }
    if (dotSegment.test(path)) return undefined
  }
  return path.length > maxPathLength || path.includes('\uFFFD') ? undefined : path
}

/** The other Unicode normalization forms of a path, which name the same file. */
export function otherFormsOf(path: string): string[] {
  return [path.normalize('NFC'), path.normalize('NFD')].filter((form) => form !== path)
}

export function hasDotFile(path: string): boolean {
  return path.includes('/.') && /\/\.(?!well-known(?:\/|$))/.test(path)
}

/**
 * The request path that names the file at `realPath` directly, given that `requestPath` names `filePath`.
 * @returns undefined: the file is outside the part of the root that the rewrite leads to
 */
export function directPathOf(realPath: string, requestPath: string, filePath: string): string | undefined {
  if (requestPath === filePath) return realPath
  let common = 0
  for (let i = 1; i <= requestPath.length && requestPath.at(-i) === filePath.at(-i); i++)
    if (requestPath.at(-i) === '/') common = i
  const base = filePath.slice(0, filePath.length - common)
  if (!realPath.startsWith(base)) return undefined
  return requestPath.slice(0, requestPath.length - common) + realPath.slice(base.length)
}
