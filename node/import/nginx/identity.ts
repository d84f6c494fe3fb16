/** The response headers of an authentication service that `auth_request_set` passes on to members. Pure. */
import { headerFault } from '../draft/draft.ts'
import type { Context } from './context.ts'
import type { Directive } from './lines.ts'
import type { Scope } from './scope.ts'

const plainVariable = (text = ''): string => text.toLowerCase().replace(/^\$\{(\w+)\}$/, '$$$1')

/** The service's header that a variable of `auth_request_set` holds, in lower case. */
export function serviceHeaderIn(variable: string | undefined, scope: Scope): string | undefined {
  const line = scope.all('auth_request_set').findLast(({ args }) => plainVariable(args[0]) === plainVariable(variable))
  const name = /^\$upstream_http_(\w+)$/.exec(plainVariable(line?.args[1]))?.[1]?.replaceAll('_', '-')
  return name === 'set-cookie' ? undefined : name
}

export interface IdentityHeader {
  readonly from: string
  readonly to: string
  /** A `proxy_set_header`, or the `auth_request_set` of a header that none names. That one keeps its name. */
  readonly line: Directive
}

/** The headers that members get from the service, by their name in lower case. */
export function identityHeaders(scope: Scope, { site }: Context): Map<string, IdentityHeader> {
  const headers = new Map<string, IdentityHeader>()
  if (scope.last('auth_request_set') === undefined) return headers
  const add = (from: string | undefined, to: string | undefined, line: Directive): void => {
    if (from === undefined || to === undefined || /^(cookie|x-client-cert-.*)$/i.test(to)) return
    if (!headers.has(to.toLowerCase()) && !headerFault(to, undefined, 'request'))
      headers.set(to.toLowerCase(), { from, to, line })
  }
  // A location shares its route with the named location that it falls back to.
  const target = scope.last('try_files')?.args.at(-1)
  const fallback = site?.locations.find(({ path }) => path === target && path.startsWith('@'))?.directive.block ?? []
  for (const line of [...fallback.filter(({ name }) => name === 'proxy_set_header'), ...scope.all('proxy_set_header')])
    add(serviceHeaderIn(line.args[1], scope), line.args[0], line)
  const passed = new Set([...headers.values()].map(({ from }) => from))
  for (const line of scope.all('auth_request_set')) {
    const name = serviceHeaderIn(line.args[0], scope)
    if (!passed.has(name ?? '')) add(name, name, line)
  }
  return headers
}
