/** Commands that select a pool or change its settings. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { duration, given, type Part } from '../../../draft/draft.ts'
import { asString, constant, constantOf, quote, simple, statement, unsupported, type Code } from '../values/code.ts'
import type { Scope } from '../values/scope.ts'
import { fixedValue, possibleValues } from '../values/variables.ts'
import { bothSides, clientSide, during, taking, type Commands, type Translator } from './command.ts'

const maxSessions = 10_000

function resolvePool(name: string, scope: Scope, settings: Part = {}): string {
  const { site } = scope
  const pool = Object.keys(settings).length === 0 ? site.pool(name) : site.poolVariant?.(name, settings)
  if (pool === undefined) scope.lock(irulesMessages.missing({ name }))
  return pool ?? ''
}

function poolsWithPrefix({ prefix }: Code, { site }: Scope): string[] | undefined {
  if (prefix === undefined) return undefined
  const names = site.poolNames?.().flatMap((name) => [name, name.slice(name.lastIndexOf('/') + 1)])
  return names?.filter((name) => name.startsWith(prefix) && site.pool(name) !== undefined)
}

/** Lists the pools that a name can stand for in the script's table. */
function listed(name: Code, scope: Scope): string {
  scope.defer(() => {
    const values = possibleValues(name, scope) ?? poolsWithPrefix(name, scope)
    if (values === undefined) scope.lock(irulesMessages.computedPool())
    for (const value of values ?? []) if (value !== '' && resolvePool(value, scope) !== '') scope.pools.add(value)
  })
  return asString(name)
}

/** Code for the pool's name in the document. */
function poolOf(name: Code, scope: Scope): string {
  return name.constant === undefined ? `poolNamed(${listed(name, scope)})` : quote(resolvePool(name.constant, scope))
}

function selectMember([name, keyword, ...args]: readonly Code[], scope: Scope): Code {
  if (constantOf(keyword) !== 'member' || args.length === 0 || scope.selectsPoolLast) unsupported()
  const pool = resolvePool(fixedValue(name, scope), scope)
  const members = scope.site.members?.(pool) ?? unsupported()
  scope.differs(irulesMessages.member())
  if (args.some((one) => one.constant === undefined)) {
    const rows = members.map(
      (one) => `[${['name', 'address', 'port'].map((key) => quote(String(one[key]))).join(', ')}]`,
    )
    return statement(
      `request.usePool(${quote(pool)}, memberAt([${rows.join(', ')}], ${args.map(asString).join(', ')}))`,
    )
  }
  const endpoint = args.map(constantOf)
  const member = members.find(({ address, port }) => [address, [address, port].join(':')].includes(endpoint.join(':')))
  if (member === undefined) scope.lock(irulesMessages.missing({ name: endpoint.join(':') }))
  return statement(`request.usePool(${quote(pool)}, ${quote(String(member?.['name']))})`)
}

const persistByKey = taking(1, 2, ([key], scope) => {
  scope.requireEvent(...clientSide)
  scope.differs(irulesMessages.persistence())
  return statement(`request.setPersistenceKey(${asString(key)})`)
})

function serverTls(isDisabled: boolean): Translator {
  return during(clientSide, (scope) => {
    if (!scope.selectsPoolLast) unsupported()
    scope.disablesServerTls = true
    return statement(`flow.isServerTlsDisabled = ${isDisabled}`)
  })
}

export const poolCommands: Commands = {
  pool: taking(1, 4, (args, scope) => {
    scope.requireEvent(...clientSide)
    scope.decides = scope.hasSelectedPool = true
    if (args.length > 1) return selectMember(args, scope)
    return statement(
      scope.selectsPoolLast ? `selectPool(${listed(args[0]!, scope)})` : `request.usePool(${poolOf(args[0]!, scope)})`,
    )
  }),
  node: taking(1, 2, (args, scope) => {
    scope.requireEvent(...clientSide)
    if (args.length === 1 && !/^[\d.]+:\d+$/.test(constantOf(args[0]))) unsupported()
    const endpoint = constant(args.map(constantOf).join(':'))
    scope.decides = scope.hasSelectedPool = true
    return selectMember([constant(scope.site.defaultPool ?? unsupported()), constant('member'), endpoint], scope)
  }),
  'LB::server pool': during(bothSides, ({ site, hasSelectedPool }) =>
    hasSelectedPool ? unsupported() : constant(site.defaultPool ?? ''),
  ),
  active_members: taking(1, 1, ([name], scope) => {
    scope.requireEvent(...bothSides)
    return simple('integer', name!.constant === '' ? '0' : `activeMembers(${poolOf(name!, scope)})`)
  }),
  'SSL::disable serverside': serverTls(true),
  'SSL::enable serverside': serverTls(false),
  'persist uie': persistByKey,
  'persist hash': persistByKey,
  'persist carp': persistByKey,
  'persist source_addr': taking(0, 1, ([timeout = constant('0')], scope) =>
    /^\d+$/.test(constantOf(timeout))
      ? persistByKey([simple('string', 'request.clientAddress')], scope)
      : unsupported(),
  ),
  'persist add': taking(2, 3, ([method, key, timeout = constant('180')], scope) => {
    scope.requireEvent('HTTP_RESPONSE')
    if (!scope.selectsPoolLast || scope.persistence !== undefined) unsupported()
    if (constantOf(method) !== 'uie' || !/^[1-9]\d{0,5}$/.test(constantOf(timeout))) unsupported()
    const ttl = duration(Number(timeout.constant) * 1000)
    scope.persistence = { type: 'app-cookie', cookieName: key!.cookie ?? unsupported(), ttl, maxEntries: maxSessions }
    scope.differs(irulesMessages.learnedCookie({ count: maxSessions, time: ttl }))
    return statement("// The pool's persistence learns this cookie.")
  }),
}

/** The declarations that map F5 names to names in the document. */
export function poolTables(scope: Scope, handlers: string): string[] {
  const { pools, site, selectsPoolLast, persistence } = scope
  if (!selectsPoolLast && !handlers.includes('poolNamed')) return []
  const names = selectsPoolLast && site.defaultPool !== undefined ? new Set(pools).add(site.defaultPool) : pools
  const table = (identifier: string, settings: Part): string => {
    const rows = [...names].map((name) => `  [${quote(name)}, ${quote(resolvePool(name, scope, settings))}],\n`)
    return `const ${identifier} = new Map<string, string>([\n${rows.join('')}])`
  }
  const settings = given({ persistence })
  return [
    table('poolNames', settings),
    ...(scope.disablesServerTls ? [table('poolsWithoutTls', { ...settings, tls: undefined })] : []),
  ]
}

/** The statements that follow the request's handlers. */
export function finalPoolSelection({ selectsPoolLast, disablesServerTls, site }: Scope): string[] {
  if (!selectsPoolLast) return []
  const table = disablesServerTls ? '(flow.isServerTlsDisabled ? poolsWithoutTls : poolNames)' : 'poolNames'
  return [
    `const pool = ${table}.get(flow.pool ?? ${quote(site.defaultPool ?? '')})`,
    'if (pool !== undefined) request.usePool(pool)',
  ]
}
