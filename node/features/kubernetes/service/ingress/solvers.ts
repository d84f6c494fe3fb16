/** The routes on port 80 by which a CA reaches an HTTP-01 solver without credentials. Pure. */
import type { Route } from '../../../../config/schema/document.ts'
import { isChallengePath } from '../model/challenges.ts'
import { fallbackName } from '../model/names.ts'
import type { Rule } from './rule.ts'

/**
 * For each rule with the path of one challenge, a route that matches a GET of exactly that target. It has no
 * authentication or client certificate, and no rewrite, which would open another path. Other guards stay.
 * These routes come first, so they need an exact host: a broader one would get other namespaces' challenges.
 */
export function solverRoutes(admitted: readonly Rule[]): Route[] {
  return admitted.flatMap(({ route, path, claim }) => {
    if (!isChallengePath(path) || route.pool === undefined || route.hosts.length === 0) return []
    const { auth: _auth, rewrite: _rewrite, headers: _headers, access, ...rest } = route
    const {
      clientAuthority: _authority,
      certificateOptional: _optional,
      subjectRegex: _subject,
      maxIntermediates: _depth,
      ...lists
    } = access ?? {}
    return {
      ...rest,
      name: fallbackName(`solver ${claim}`, 0),
      paths: [],
      match: { pathsExact: [path], methods: ['GET'], values: [{ value: '$request_uri', equals: path }] },
      ...(access !== undefined && { access: lists }),
    } as unknown as Route
  })
}
