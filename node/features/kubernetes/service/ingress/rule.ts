/** Reads a managed route as the Ingress rule that it stands for. Pure. */
import type { Route } from '../../../../config/schema/document.ts'
import { canonicalPath } from '../../../../config/values/path.ts'
import type { Candidate } from '../model/candidate.ts'
import { hasRole } from './roles.ts'

export interface Rule {
  readonly route: Route
  /** As the Ingress has it; empty: every host. */
  readonly host: string
  /** In canonical form, so that two spellings conflict, or a regular expression. Empty for a default backend. */
  readonly path: string
  /** Among the rules of a host, a higher rank comes first. Normally the length of `path`. */
  rank: number
  /** Equal for rules that conflict. */
  readonly claim: string
  /** What a namespace owns: a host, or one path of the rules without a host. */
  readonly scope: string
}

export interface OwnedRule extends Rule {
  readonly candidate: Candidate
  /** `namespace/name`. */
  readonly key: string
  readonly namespace: string
  /** See `variantSuffixOf`. */
  readonly variants: Route[]
}

export const labelOf = ({ host, path }: Rule): string => `${host}${path || '/'}`.slice(0, 300)

const firstLabel = '^[^.]+'

/** What every `pathRegex` starts with. */
export const pathRegexStart = '(?i)^'

/** An Ingress wildcard covers exactly one label, whereas `*.` in `hosts` covers any number. */
export const wildcardRegex = (host: string): string => `${firstLabel}${host.slice(1).replaceAll('.', '\\.')}$`

/** @param key `namespace/name` */
export const namespaceOf = (key: string): string => key.slice(0, key.indexOf('/'))

/** See `Rule.host`. */
export function hostOf({ hosts, match }: Route): string {
  const regex = match?.hostRegex
  return regex === undefined ? (hosts[0] ?? '') : `*${regex.slice(firstLabel.length, -1).replaceAll('\\', '')}`
}

export function ruleOf(route: Route): Rule {
  const { paths, match } = route
  const host = hostOf(route)
  const literal = paths[0] ?? match?.pathsExact[0]
  const path = literal === undefined ? (match?.pathRegex?.slice(pathRegexStart.length) ?? '') : canonicalPath(literal)
  const claim = `${host} ${path} ${paths.length}`
  return {
    route,
    host,
    path,
    rank: path.length,
    claim: hasRole(route, 'root') ? `${claim} root` : claim,
    scope: host || claim,
  }
}
