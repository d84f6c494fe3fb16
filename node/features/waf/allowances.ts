/** Which requests get the allowances of an exclusion. Workers and engines decide with the same code. Pure. */
import { canonicalPath } from '../../config/values/path.ts'
import { isForHost } from './exclusion-host.ts'
import { pathMatcher, typeMatcher } from './patterns.ts'
import { builtInProfiles, fileAllowances, type Allowance } from './profiles.ts'
import type { WafExclusion } from './schema.ts'

/** Parts of a request, as they were sent. */
export interface RequestSummary {
  readonly method: string
  readonly host: string
  readonly path: string
  readonly query: string
  readonly type: string
  readonly hasBody: boolean
}

export type RequestMatcher = (request: RequestSummary) => boolean

/** Returns undefined if the exclusion names a rule, a tag or a profile of the rule set. */
export function builtInAllowances(exclusion: WafExclusion): readonly Allowance[] | undefined {
  const { files, freeText, maxInspectedBytes, profile = '' } = exclusion
  if (maxInspectedBytes !== undefined) return []
  if (files === true) return fileAllowances
  return freeText === undefined ? builtInProfiles.get(profile) : [{ freeText: [freeText] }]
}

export function requestMatcher(exclusion: WafExclusion, allowance: Allowance): RequestMatcher {
  const { method, path, query, type, needsEmptyBody } = allowance
  const host = exclusion.host?.toLowerCase()
  const coversPath = pathMatcher(exclusion)
  const coversType = typeMatcher(exclusion.contentType)
  return (request) =>
    (exclusion.method === undefined || exclusion.method === request.method) &&
    coversType(request.type) &&
    !(needsEmptyBody && request.hasBody) &&
    (method?.test(request.method) ?? true) &&
    (type?.test(request.type) ?? true) &&
    (query?.test(request.query) ?? true) &&
    isForHost(host, request.host) &&
    coversPath(request.path) &&
    (path?.test(canonicalPath(request.path)) ?? true)
}
