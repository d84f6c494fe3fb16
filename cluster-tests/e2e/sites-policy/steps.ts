/** What an operator does next. A step notes the wish in the model, and returns the calls that make the change. */
import type { ConfigurationDocument, ConfigView, Listener } from '../../../node/api/contract/types.ts'
import { withExpandedEdits } from '../../../node/config/expansion/write-back.ts'
import type { SiteSettings } from '../../../node/features/sites/api-schemas.ts'
import { isSameGuard, isSamePort, office, outsider, partner } from './model.ts'
import type { Guard, Intent, Port, Site } from './model.ts'
import type { Stage } from './stage.ts'
import type { Pick } from './starts.ts'
import { applyYaml, currentWriters, releasedConsole, urlOf, withPolicy } from './writers.ts'
import { expandedOf, revisionOf } from '../../../node/config/testing/revisions.ts'

export interface Situation {
  readonly stage: Stage
  readonly isRelease: boolean
  readonly pick: Pick
  /** A copy for the step to modify, and one of its sites. */
  readonly intent: Intent
  readonly site: Site
  readonly document: ConfigurationDocument
  /** The last entry is the active revision. */
  readonly history: readonly { readonly revision: number; readonly intent: Intent }[]
}

export interface Step {
  readonly title: string
  run(): Promise<void>
  /** A hard effect can be right even if no request shows harm, for example while maintenance hides it. */
  readonly isRisky?: boolean
  /** The model cannot describe what later guards should mean, so the change is judged and then rolled back. */
  readonly isTrial?: boolean
}

/** Undefined: not possible now. */
type Draw = (situation: Situation) => Step | undefined

/** A name of no site. */
export const strayHost = 'stray.corp.test'

const hasRouteGuards = ({ isRelease }: Situation, { guards }: Site): boolean =>
  guards.some(({ isInitial }) => isRelease || isInitial)
const ownersOf = ({ intent, site }: Situation): Site[] => intent.sites.filter(({ server }) => server === site.server)
const listenerAt = ({ document }: Situation, { address, port }: Port): Listener =>
  expandedOf(document).listeners.find((one) => one.address === address && one.port === port)!
const sparePorts = ({ stage, intent }: Situation): Port[] =>
  stage.ports.filter((port) => !intent.endpoints.some((one) => isSamePort(one, port)))

function poolOf({ document, site }: Situation): string {
  const pools = expandedOf(document).pools.filter(({ members }) => members[0]?.port === site.server)
  return (pools.find(({ name }) => name.includes(site.name)) ?? pools[0]!).name
}

function write({ stage, isRelease, pick, site }: Situation, guard: Guard, isOn: boolean): Step {
  const writer = isRelease ? releasedConsole : pick(currentWriters)
  site.guards = isOn ? [...site.guards, guard] : site.guards.filter((one) => one !== guard)
  return {
    title: `${isOn ? 'set' : 'remove'} ${guard.kind} ${guard.path} [${guard.addresses.join()}] by ${writer.name}`,
    run: () => writer(stage, site, guard, isOn),
  }
}

const addGuard: Draw = (situation) => {
  const { pick, site, isRelease } = situation
  const both = [office.address, partner.address]
  const allowed = pick([[office.address], both, isRelease ? both : ['staff']])
  const guard = pick<Guard>([
    { kind: 'allow', path: '', addresses: allowed },
    { kind: 'allow', path: '/admin', addresses: allowed },
    { kind: 'block', path: '', addresses: [pick([outsider, partner]).address] },
    { kind: 'password', path: pick(['', '', '/admin', '/api']), addresses: [] },
    { kind: 'refuse', path: '/.git', addresses: [] },
    { kind: 'maintenance', path: '', addresses: pick([[], [office.address]]) },
  ])
  return site.guards.some((one) => isSameGuard(one, guard)) ? undefined : write(situation, guard, true)
}

const removeGuard: Draw = (situation) => {
  const { site, pick } = situation
  const guards = site.guards.filter(({ isInitial, kind }) => !isInitial && !(site.hasException && kind === 'password'))
  if (guards.length === 0) return undefined
  return write(situation, guards.find(({ kind }) => kind === 'maintenance') ?? pick(guards), false)
}

const addException: Draw = ({ stage, site, isRelease }) => {
  const hasPassword = site.guards.some(({ kind, path, isInitial }) => kind === 'password' && path === '' && !isInitial)
  if (isRelease || !hasPassword || site.hasException) return undefined
  site.hasException = true
  const edited = () => withPolicy(stage, site, '/hooks', (part) => (part['except'] = ['auth']))
  return { title: 'except /hooks', isRisky: true, run: async () => applyYaml(stage, (await edited()).document) }
}

/** Edits the addresses wherever the file names the site. */
const removeClient: Draw = ({ stage, site, document }) => {
  const guards = site.guards.filter(({ kind, addresses }) => kind === 'allow' && addresses.includes(partner.address))
  if (guards.length === 0) return undefined
  for (const guard of guards) guard.addresses = [office.address]
  const isOwn = ({ hosts }: { hosts: string[] }): boolean => hosts.includes(site.hosts[0]!)
  const policies = (document.sites ?? [])
    .filter(isOwn)
    .flatMap((one) => [one, ...(one.paths ?? []), ...(one.routes ?? [])])
  for (const { access } of [...policies, ...document.listeners.flatMap(({ routes }) => routes.filter(isOwn))])
    if (access?.allowSources) access.allowSources = access.allowSources.filter((one) => !one.includes(partner.address))
  return { title: 'remove an allowed client in YAML', run: () => applyYaml(stage, document) }
}

const editList: Draw = ({ stage, intent, site }) => {
  if (!site.guards.some(({ addresses }) => addresses.includes('staff'))) return undefined
  intent.staff = [office.address, (intent.staff.includes(partner.address) ? outsider : partner).address]
  const list = { name: 'staff', prefixes: intent.staff }
  return { title: `list ${intent.staff.join()}`, run: () => stage.change('PUT', '/access-lists/staff', list) }
}

/** Changes the routing of a site. As the refusal says, an operator first adopts one that consists of routes. */
function patch({ stage, site, isRelease }: Situation, body: object): Step['run'] {
  return async () => {
    if (!isRelease && !(await stage.get<SiteSettings>(`${urlOf(site)}/settings`)).isEntry) {
      site.isAdopted = true
      await stage.change('POST', `${urlOf(site)}/adopt`)
    }
    await stage.change('PATCH', urlOf(site), body)
  }
}

const editSite: Draw = (situation) => {
  const { stage, site, pick, history } = situation
  const kind = pick(['hosts', 'servers', 'rules'] as const)
  const rules = [{ path: pick(['/api', '/admin/x']), pool: poolOf(situation) }]
  if (kind === 'hosts') site.hosts.push(`alias-${history.length}.corp.test`)
  if (kind === 'servers') {
    site.formerServers = [...(site.formerServers ?? []), site.server]
    site.server = stage.servers[2 + history.length]!
  }
  const body = { [kind]: { hosts: site.hosts, servers: [`127.0.0.1:${site.server}`], rules }[kind] }
  return { title: `edit ${JSON.stringify(body)}`, run: patch(situation, body) }
}

const addAddress: Draw = (situation) => {
  const { stage, intent, site, pick, isRelease } = situation
  const [plain] = intent.endpoints
  // A further port would be redirected to HTTPS too.
  if (!isRelease && !plain!.sites.includes(site.name)) {
    // An imported redirect leads to port 443, and so not to the site.
    if (
      !expandedOf(situation.document).listeners.some(({ routes }) =>
        routes.some((one) => one.redirect?.port && one.hosts.includes(site.hosts[0]!)),
      )
    )
      return undefined
    plain!.sites.push(site.name)
    return { title: 'end the redirect', run: patch(situation, { https: { redirect: false } }) }
  }
  const port = pick(stage.ports.slice(2))
  const known = intent.endpoints.find((one) => isSamePort(one, port))
  if (known?.sites.includes(site.name)) return undefined
  if (known === undefined) intent.endpoints.push({ ...port, sites: [site.name] })
  else known.sites.push(site.name)
  const place = { address: port.address, httpPort: port.port }
  return {
    title: `serve on ${port.address}:${port.port}`,
    isRisky: hasRouteGuards(situation, site),
    run: () =>
      isRelease
        ? stage.change('POST', '/sites', {
            hosts: site.hosts,
            servers: [`127.0.0.1:${site.server}`],
            tls: false,
            ...place,
          })
        : patch(situation, { addAddress: place })(),
  }
}

/** A copy of the HTTPS listener without TLS, or a listener with only a default pool. */
const addListener: Draw = (situation) => {
  const { stage, intent, site, pick, history } = situation
  if (sparePorts(situation).length === 0) return undefined
  const [port, isCopy, original] = [pick(sparePorts(situation)), pick([true, false]), intent.endpoints[1]!]
  const { pool, routes, rules }: Partial<Listener> = isCopy
    ? listenerAt(situation, original)
    : { pool: poolOf(situation), routes: [] }
  intent.endpoints.push({ ...(isCopy ? structuredClone(original) : { sites: [], fallback: site.name }), ...port })
  const listener = { name: `extra-${history.length}`, address: port.address, port: port.port, pool, routes, rules }
  return {
    title: `${isCopy ? 'copied listener' : 'default pool'} on ${port.address}:${port.port}`,
    isRisky: !isCopy && ownersOf(situation).some((one) => hasRouteGuards(situation, one)),
    run: () => stage.change('PUT', `/listeners/${listener.name}`, listener),
  }
}

const addRoute: Draw = (situation) => {
  const { stage, intent, site, pick, history, document } = situation
  const { hosts } = site
  const match = pick([
    { hosts, paths: [pick(['/api', '/admin', '/.git/x'])] },
    { hosts, paths: [pick(['/api', '/hooks'])], auth: { enabled: false } },
    { hosts, paths: ['/old'], rewrite: { regex: '^/old', replacement: '/admin' } },
    pick([{ hosts: [strayHost] }, { hosts: [], paths: ['/admin'] }]),
  ])
  const endpoint = pick(intent.endpoints.filter(({ sites }) => sites.includes(site.name)))
  const old = listenerAt(situation, endpoint)
  if (match.hosts.length === 0) endpoint.adminServer = site.server
  if (match.hosts[0] === strayHost) endpoint.routedName = { host: strayHost, site: site.name }
  const listener = {
    ...old,
    routes: [{ name: `front-${history.length}`, pool: poolOf(situation), ...match } as never, ...old.routes],
  }
  const expanded = expandedOf(document)
  const edited = withExpandedEdits(revisionOf(document).expansion, {
    ...expanded,
    listeners: expanded.listeners.with(expanded.listeners.indexOf(old), listener),
  })
  if (!edited.ok) throw new Error(JSON.stringify(edited.problems))
  const [isTrial, isYaml] = [match.hosts !== hosts, pick([true, false, false])]
  const isShadowing = listener.routes
    .slice(1)
    .some((one) => one.hosts.includes(hosts[0]!) && one.paths.some((path) => path.startsWith(match.paths?.[0] ?? '')))
  return {
    title: `route ${JSON.stringify(match)} in front on ${listener.name}`,
    isTrial,
    isRisky:
      isShadowing || (isTrial ? intent.sites.some(({ guards }) => guards.length > 0) : hasRouteGuards(situation, site)),
    run: () =>
      isYaml ? applyYaml(stage, edited.document) : stage.change('PUT', `/listeners/${listener.name}`, listener),
  }
}

const goBack: Draw = ({ stage, intent, history, pick }) => {
  if (history.length < 2) return undefined
  const [back, isFile] = [pick(history.slice(0, -1)), pick([true, false])]
  // The ways around guards that an adoption closed are open again.
  const undoesAdoption = intent.sites.some(({ isAdopted }, at) => isAdopted && !back.intent.sites[at]!.isAdopted)
  const isRisky = undoesAdoption || back.intent.endpoints.length < intent.endpoints.length
  Object.assign(intent, structuredClone(back.intent))
  const file = async () => (await stage.get<ConfigView>(`/config/revisions/${back.revision}`)).document
  return {
    title: `${isFile ? 'older file of' : 'roll back to'} state ${history.indexOf(back)}`,
    isRisky,
    run: async () => (isFile ? applyYaml(stage, await file()) : stage.rollBack(back.revision)),
  }
}

const adopt: Draw = (situation) => {
  const { stage, site, isRelease } = situation
  if (isRelease || !hasRouteGuards(situation, site)) return undefined
  site.isAdopted = true
  return { title: 'adopt', run: () => stage.change('POST', `${urlOf(site)}/adopt`) }
}

const guardDraws = [addGuard, addGuard, addGuard, removeGuard, addException, removeClient, removeClient, editList]
const draws = [...guardDraws, editSite, editSite, addAddress, addListener, addRoute, addRoute, goBack, adopt, adopt]

/** The first step sets a guard. */
export function drawStep(situation: Situation): Step {
  return (situation.history.length === 1 ? addGuard : situation.pick(draws))(situation) ?? drawStep(situation)
}
