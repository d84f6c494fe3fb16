/** Gives a virtual server its routes, access list and script from its policies and iRules. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { given, Names, type Part, type Source } from '../../draft/draft.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, listOf, shortName, valueOf, type F5Object } from '../file/objects.ts'
import { poolFor } from '../pools/pools.ts'
import { parseRule } from '../tcl/structure.ts'
import { TclError } from '../tcl/tree.ts'
import { headersOf } from './actions.ts'
import { casesOf, type Case } from './cases.ts'
import { decideConnections } from './connections.ts'
import { matchOf } from './matches.ts'
import { readPolicy } from './policies.ts'
import { statementsOf, Untranslatable, type Block } from './program.ts'
import { conflictsWithScript, scriptOf } from './script.ts'
import { secretInPolicy, secretsInRules } from './secrets.ts'
import { readBlock } from './tcl-statements.ts'
import { sourceAt } from './tcl-values.ts'

/** What routes and an access list must do. */
interface Plan {
  readonly blocks: readonly Block[]
  readonly cases: readonly Case[]
  /** The name of an access list. */
  readonly deny: string | undefined
  /** On TCP and UDP, the F5 name of a pool that replaces the default. */
  readonly pool: string | undefined
  /** On TCP, the networks that go to other pools, by F5 name. */
  readonly bySource: readonly (readonly [string, readonly string[]])[]
}

/** The most networks in one route. */
const maxSources = 256
const events = ['CLIENT_ACCEPTED', 'HTTP_REQUEST', 'HTTP_RESPONSE']
const httpsRedirect = 'when HTTP_REQUEST { HTTP::redirect "https://[getfield [HTTP::host] : 1][HTTP::uri]" }'
const isHttp = ({ protocol }: Virtual): boolean => protocol === 'http' || protocol === 'https'

/** @returns fields of the listener. Whatever is not translated locks the virtual server. */
export function translateRules(virtual: Virtual, context: Context): Part {
  const rules = attached('rules', virtual, context)
  const policies = attached('policies', virtual, context).flatMap((owner) => {
    const block = attempt(owner, () =>
      readPolicy({ event: 'HTTP_REQUEST', owner, variables: new Map(), virtual, context }),
    )
    if (!(block instanceof Untranslatable)) return [block]
    context.lock(block.source, block.why)
    return []
  })
  if (rules.length + policies.length === 0) return {}
  const secrets = [
    ...context.once(`secrets ${rules.map(({ name }) => name).join(' ')}`, () => secretsInRules(rules)),
    ...policies.flatMap((block) => secretInPolicy(block) ?? []),
  ]
  for (const source of secrets) context.lock(source, f5RulesMessages.secret())
  if (secrets.length > 0) return {}
  const plan = attempt(virtual.object, () => planOf(policies, rules, virtual, context))
  if (!(plan instanceof Untranslatable) || !isHttp(virtual) || rules.length === 0)
    return fieldsOf(plan, virtual, context)
  // iRules share variables and override each other, so all of them go into the script.
  if (conflictsWithScript(policies, rules)) context.lock(virtual.object, f5RulesMessages.policyAndScript())
  return {
    ...fieldsOf(
      attempt(virtual.object, () => planOf(policies, [], virtual, context)),
      virtual,
      context,
    ),
    ...scriptOf(rules, virtual, context),
    pool: defaultPool(virtual, context),
  }
}

function attempt<T>(owner: Source, translate: () => T): T | Untranslatable {
  try {
    return translate()
  } catch (error) {
    if (error instanceof TclError) return new Untranslatable(sourceAt(owner, error.line), `Tcl (${error.message})`)
    if (error instanceof Untranslatable) return error
    throw error
  }
}

function attached(key: 'rules' | 'policies', { object }: Virtual, context: Context): F5Object[] {
  const type = key === 'rules' ? 'ltm rule' : 'ltm policy'
  const source = entryOf(object, key) ?? object
  return listOf(object, key).flatMap((name): F5Object[] => {
    if (key === 'rules' && shortName(name) === '_sys_https_redirect')
      return [{ ...sourceAt(source, source.line), type, name, entries: [], body: httpsRedirect }]
    const found = context.config.find(type, name, object)
    if (found !== undefined) return [found]
    context.lock(
      source,
      key === 'rules' && shortName(name).startsWith('_sys_')
        ? f5RulesMessages.builtIn({ name })
        : f5RulesMessages.missing({ type, name }),
    )
    return []
  })
}

function handlersOf(
  owner: F5Object,
  virtual: Virtual,
  context: Context,
): { event: string; priority: number; block: Block }[] {
  const handlers = context.once(`handlers ${owner.name} ${virtual.protocol} ${virtual.routeDomain}`, () =>
    attempt(owner, () =>
      parseRule(owner.body ?? '', owner.line).map(({ event, priority, line, commands }) => {
        if (commands.length > 0 && !events.includes(event)) throw new Untranslatable(sourceAt(owner, line), event)
        if (event.startsWith('HTTP_') && !isHttp(virtual))
          throw new Untranslatable(sourceAt(owner, line), f5RulesMessages.needsHttp({ what: event }))
        const block = readBlock(commands, { event, owner, variables: new Map(), virtual, context })
        const log = statementsOf([block]).find(({ kind }) => kind === 'log')
        // A script keeps the message.
        if (log !== undefined && event !== 'CLIENT_ACCEPTED') throw new Untranslatable(log.source, 'log')
        return { event, priority, block }
      }),
    ),
  )
  if (handlers instanceof Untranslatable) throw handlers
  return handlers
}

/** In each event, policies run first, and then iRules by priority and by their position in the list. */
function planOf(policies: readonly Block[], rules: readonly F5Object[], virtual: Virtual, context: Context): Plan {
  const { object } = virtual
  const handlers = rules
    .flatMap((rule) => handlersOf(rule, virtual, context))
    .toSorted((a, b) => a.priority - b.priority)
  const [accepted = [], request = [], response = []] = events.map((name) =>
    handlers.filter(({ event }) => event === name).map(({ block }) => block),
  )
  const early = isHttp(virtual) ? accepted : [...policies, ...accepted]
  const choice = statementsOf(early).find(({ kind }) => kind === 'pool')
  const cases = isHttp(virtual)
    ? casesOf([...(choice === undefined ? [] : accepted), ...policies, ...request, ...response], object)
    : []
  const origins = early.flat().map(({ source, label }) => [source.file, source.line, label])
  const { deny, pools } = context.once(`connections ${JSON.stringify(origins)}`, () => {
    const { denied, ...rest } = decideConnections(early, object)
    return {
      ...rest,
      deny:
        denied.length === 0
          ? undefined
          : context.add('accessLists', `${early.flat()[0]!.label}-denied`, { prefixes: denied }),
    }
  })
  const ownPool = context.config.find('ltm pool', valueOf(object, 'pool') ?? '', object)?.name
  const pool = pools.has(undefined) ? undefined : [...pools].sort(([, a], [, b]) => b.length - a.length)[0]?.[0]
  const bySource = [...pools].flatMap(([name, networks]) =>
    isHttp(virtual) || name === undefined || name === (pool ?? ownPool) ? [] : [[name, networks] as const],
  )
  if (virtual.protocol === 'udp' && bySource.length > 0)
    throw new Untranslatable(choice?.source ?? object, f5RulesMessages.needsHttp({ what: 'pool' }))
  return {
    blocks: [...policies, ...handlers.map(({ block }) => block)],
    cases,
    deny,
    pool: isHttp(virtual) ? undefined : pool,
    bySource,
  }
}

/** Scripts and header edits need a pool, so a virtual server without one gets an empty pool. */
function defaultPool(virtual: Virtual, context: Context): string | undefined {
  const name = valueOf(virtual.object, 'pool')
  return name === undefined
    ? context.add('pools', 'no-pool', { members: [] })
    : poolFor(name, entryOf(virtual.object, 'pool')!, virtual, context)
}

function fieldsOf(plan: Plan | Untranslatable, virtual: Virtual, context: Context): Part {
  if (plan instanceof Untranslatable) {
    context.lock(plan.source, plan.why)
    return {}
  }
  for (const { kind, source } of statementsOf(plan.blocks)) {
    if (kind === 'log') context.note('differs', source, f5RulesMessages.logOmitted())
    if (kind === 'forwardedFor') context.note('differs', source, f5RulesMessages.forwardedFor())
  }
  const names = new Names()
  const routes: Part[] = plan.cases
    .filter(({ checks, actions }) => checks.length + actions.length > 0)
    .map((one, index) => {
      const label = one.actions.at(-1)?.label ?? 'default'
      return {
        name: names.fresh(`${label.slice(0, 40)}-${index + 1}`, 'route'),
        ...matchOf(one.checks, label, context),
        ...actionOf(one, virtual, context),
      }
    })
  for (const [name, networks] of plan.bySource) {
    const pool = poolFor(name, virtual.object, virtual, context)
    for (let at = 0; at < networks.length; at += maxSources)
      routes.push({
        name: names.fresh(shortName(name), 'route'),
        match: { sources: networks.slice(at, at + maxSources) },
        pool,
      })
  }
  return given({
    routes: routes.length === 0 ? undefined : routes,
    deny: plan.deny && [plan.deny],
    pool: plan.pool && poolFor(plan.pool, virtual.object, virtual, context),
  })
}

function actionOf({ actions }: Case, virtual: Virtual, context: Context): Part {
  const [first] = actions
  if (first?.kind === 'reply') return structuredClone(first.fields)
  if (first?.kind === 'drop') {
    context.note('differs', first.source, f5RulesMessages.dropIs403())
    return { respond: { status: 403 } }
  }
  const pool = actions.findLast((action) => action.kind === 'pool')
  const rewrites = actions.filter((action) => action.kind === 'rewrite').map(({ field, value }) => [field, value])
  return given({
    pool: pool === undefined ? defaultPool(virtual, context) : poolFor(pool.name, pool.source, virtual, context),
    rewrite: rewrites.length === 0 ? undefined : Object.fromEntries(rewrites),
    headers: headersOf(actions.filter((action) => action.kind === 'header')),
  })
}
