/**
 * Random edits of imported and published sites, judged only by real requests and handshakes before and after. The judge
 * knows each site's names from the source configuration, and reads neither routes nor the edit's own check.
 */
import test, { type ExecutionContext } from 'ava'
import { createHash } from 'node:crypto'
import { freePort } from '../../../testing/ports.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { referencesIn } from '../../config/sites/references.ts'
import { submissionErrors } from '../../config/submission/submission.ts'
import { TestProxy } from '../../traffic/proxy/testing/proxy.ts'
import { authority, materialOf } from '../../traffic/proxy/testing/tls.ts'
import type { EditBody, SiteSettings } from './api-schemas.ts'
import { setCanary } from './edit/canary.ts'
import { converted, outcomeOf, removal, type Change } from './testing/drafts.ts'
import { SiteDraft } from './edit/draft.ts'
import { editSite } from './edit/edit.ts'
import { setMaintenance } from './edit/maintenance.ts'
import { settingsOf } from './edit/settings.ts'
import { completed, initialSites, sources } from './testing/configurations.ts'
import { MoveSequence } from './testing/move-sequence.ts'
import { startServer, visit, type Visit } from './testing/visits.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const seed = process.env['HAECHI_SEED'] ?? '1'
const [sequenceCount, stepsPerSequence] = [Number(process.env['HAECHI_SEQUENCES'] ?? 60), 10]
/** Plays only these sequences of single edits. A failure prints the value. */
const replays = process.env['HAECHI_REPLAY']?.split(',').map((one) => one.split(':').map(Number))
const editCount = sequenceCount * stepsPerSequence
const paths = '/ /api /api/x /apix /api/v2/x /blog/x /docs/x /docs/x.php /admin/x /new/x'.split(' ')
const wildcards = ['*.corp.test', '*.apps.test']
const certificates = { old: wildcards, next: wildcards, third: wildcards, pair: ['crm.corp.test', 'www.corp.test'] }
const store = { certificates: [], hostsOf: (name: string) => new Set<string>(certificates[name]) }
const [httpPort, httpsPort] = [await freePort(), await freePort()]
const [canary, ...servers] = await Promise.all(Array.from({ length: 48 }, startServer))

let [draws, usedServers] = [0, 0]
const pick = <Item>(items: readonly Item[]): Item =>
  items[createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % items.length]!
const newServer = (): number => servers[usedServers++ % servers.length]!.port
const concrete = (host: string): string => host.replace('*', 'any')
const serverOf = ({ reply }: Visit): string | undefined => /^200 (\d+)/.exec(reply)?.[1]
const movedTo = ({ reply }: Visit, port: unknown): string => reply.replace(/^200 \d+/, `200 ${port}`)
const find = (visits: readonly Visit[], { host, isSecure, path }: Pick<Visit, 'host' | 'isSecure' | 'path'>): Visit =>
  visits.find((one) => one.host === host && one.isSecure === isSecure && one.path === path)!

const unknownHosts = ['unknown.corp.test', '127.0.0.1', '']

/** What a site's maintenance or refused path means for the first visits with unknown names. */
interface Guard {
  readonly reply: string
  readonly mustClose: readonly Visit[]
  readonly mayClose: readonly Visit[]
}
interface Site {
  hosts: string[]
  /** All servers that have responded for it. */
  readonly servers: Set<string>
  /** The key is the refused path, or empty for maintenance. */
  guards: Record<string, Guard | undefined>
  /** What clients got before the current maintenance. */
  open?: readonly Visit[]
  /** The server before the current canary. */
  stable?: string
}
interface Situation {
  readonly site: Site
  readonly sites: readonly Site[]
  /** nginx's first server, whose changes unknown names follow. */
  readonly defaultServer: Site | undefined
  /** What unknown names got before the first edit. */
  readonly unknown: readonly Visit[]
  readonly before: readonly Visit[]
  /** The site's `/` over HTTPS. */
  readonly root: Visit
  readonly rules: SiteSettings['rules']
}
interface Edit {
  readonly title: string
  readonly change: Change
  /** Judges one of the site's own replies. */
  isRight(old: Visit, now: Visit, after: readonly Visit[]): boolean
  readonly certificate?: string
  next?: Partial<Site>
  /** Half of the requests go to the canary. The next edit starts without it, so that replies stay repeatable. */
  readonly isHalf?: boolean
}

const patch = (body: EditBody) => ({ title: JSON.stringify(body), change: (draft) => editSite(draft, body) })

/** The site's guards after one is set, or without `reply` removed. A path's server that other sites use may stay open. */
function guardsWith(situation: Situation, path: string, reply?: string) {
  const { site, sites, defaultServer, unknown, before, root, rules } = situation
  const isOwn = (one: Visit): boolean => site.servers.has(serverOf(one)!)
  const mayClose = unknown.filter((one) =>
    path === '' ? isOwn(one) : `${one.path}/`.startsWith(`${path}/`) && unknown.some(isOwn),
  )
  const mustClose = mayClose.filter((one) => {
    const server = serverOf(one)
    if (server === undefined || server !== serverOf(find(before, { ...root, path: one.path }))) return false
    // A wildcard refuses by a route for its own names. Unknown names stay with the default server, which is open.
    if (path !== '' && defaultServer !== undefined && site.hosts.some((host) => host.startsWith('*.'))) return false
    if (path !== '' && rules.some((rule) => rule.path.length > path.length && one.path.startsWith(rule.path)))
      return false
    return server === serverOf(root) || sites.every((other) => other === site || !other.servers.has(server))
  })
  return { ...site.guards, [path]: reply === undefined ? undefined : { reply, mustClose, mayClose } }
}

/** An unknown name gets what it got at first, or what the default server gets now, except while a guard applies. */
function isRightForUnknown({ next, isHalf }: Edit, situation: Situation, now: Visit, after: readonly Visit[]): boolean {
  const { site, sites, unknown, defaultServer } = situation
  const first = find(unknown, now)
  const guards = sites.flatMap((one) => Object.values((one === site && next?.guards) || one.guards))
  const [host] = ((defaultServer === site && next?.hosts) || defaultServer?.hosts) ?? []
  if (now.reply === first.reply) return !guards.some((guard) => guard?.mustClose.includes(first))
  if (isHalf && defaultServer === site && serverOf(now) !== undefined) return true
  if (defaultServer !== undefined)
    return (
      now.reply === (host === undefined ? '404' : find(after, { ...now, host }).reply) ||
      guards.some((guard) => guard?.reply === now.reply)
    )
  return guards.some((guard) => guard?.reply === now.reply && guard.mayClose.includes(first))
}

function maintenance(situation: Situation): Edit {
  const { open } = situation.site
  return {
    title: `maintenance ${open ? 'off' : 'on'}`,
    change: (draft) => setMaintenance(draft, { enabled: open === undefined }),
    isRight: (old, { reply }) =>
      reply === (open ? find(open, old).reply : serverOf(old) ? '503 maintenance' : old.reply),
    next: {
      open: open ? undefined : situation.before,
      guards: guardsWith(situation, '', open ? undefined : '503 maintenance'),
    },
  }
}

function newServers(situation: Situation): Edit {
  const { root } = situation
  const port = newServer()
  return {
    ...patch({ servers: [`127.0.0.1:${port}`] }),
    isRight: (old, { reply }) => reply === (serverOf(old) === serverOf(root) ? movedTo(old, port) : old.reply),
  }
}

function newCertificate(): Edit {
  const certificate = pick(['next', 'next', 'third'])
  return { ...patch({ certificate }), certificate, isRight: (old, now) => old.reply === now.reply }
}

function putRule(situation: Situation): Edit {
  const { before, rules } = situation
  const [path, port] = [pick(['/api', '/api', '/api/v2', '/blog', '/docs', '/new']), newServer()]
  const forward = { servers: [`127.0.0.1:${port}`] }
  const prefixed = { ...forward, replacePrefix: pick(['/', '/inner']) }
  const action = pick<object>([forward, forward, prefixed, { status: 451 }, { redirect: 'https://moved.test/' }])
  const isRight = (old: Visit, { reply }: Visit, after: readonly Visit[]): boolean => {
    const redirectsAll = /^30. https:..HOST\S*\/$/.test(find(before, { ...old, path: '/' }).reply) && !old.isSecure
    if (!`${old.path}/`.startsWith(`${path}/`)) return reply === old.reply
    if (redirectsAll) {
      // A refusal in `sites` comes before the redirect to HTTPS.
      if (reply === '451') return find(after, { ...old, isSecure: true }).reply === reply
      return reply === (old.reply === '451' ? find(before, { ...old, path: '/' }).reply + old.path.slice(1) : old.reply)
    }
    // As documented, more specific routes stay in front: longer rules, nginx's added slash, and patterns.
    const isSpecific =
      rules.some((rule) => rule.path.length > path.length && old.path.startsWith(rule.path)) ||
      /^301 .*\/api\/$/.test(old.reply) ||
      (old.path.endsWith('.php') && !('status' in action))
    if (isSpecific && reply === old.reply) return true
    if (old.reply === '451' && !('status' in action) && /^301 .*\/api\/$/.test(reply)) return true
    if ('status' in action) return reply === '451'
    if ('redirect' in action) return reply === '302 https://moved.test/'
    if (action === prefixed)
      return reply === `200 ${port} ${(prefixed.replacePrefix + old.path.slice(path.length)).replace('//', '/')}`
    const keepsRewrite = rules.some((rule) => rule.path === path) && serverOf(old) !== undefined
    return reply === (keepsRewrite ? movedTo(old, port) : `200 ${port} ${old.path}`)
  }
  const guards = guardsWith(situation, path, 'status' in action ? '451' : undefined)
  return { ...patch({ rules: [{ path, ...action }] }), isRight, next: { guards } }
}

function removeRule(situation: Situation): Edit {
  const rules = situation.rules.filter(({ status }) => status === undefined || status === 451)
  if (rules.length === 0) return putRule(situation)
  const { path } = pick(rules)
  const isRight = (old: Visit, now: Visit, after: readonly Visit[]): boolean => {
    if (!old.path.startsWith(path)) return now.reply === old.reply
    const parent = find(after, { ...old, path: path === '/api/v2' ? '/api/x' : '/' })
    const isLikeParent = now.reply.slice(0, 3) === parent.reply.slice(0, 3) && serverOf(now) === serverOf(parent)
    // A route for all hosts that the rule has overtaken gets the requests again.
    const isCommon =
      path === '/api' &&
      serverOf(now) !== undefined &&
      find(after, { ...old, host: unknownHosts[0]! }).reply === now.reply
    return isLikeParent || isCommon || (old.path !== `${path}/x` && now.reply === old.reply)
  }
  return { ...patch({ removeRules: [path] }), isRight, next: { guards: guardsWith(situation, path) } }
}

function canaryStep(situation: Situation): Edit {
  const {
    site: { stable },
    root,
  } = situation
  const percent = pick(stable === undefined ? [50, 100, 100] : [0, 100])
  const body = { pool: 'canary', percent, ...(stable !== undefined && { finish: true }) }
  return {
    title: JSON.stringify(body),
    change: (draft) => setCanary(draft, body),
    isRight: (old, { reply }) =>
      (serverOf(old) === serverOf(root) && reply === movedTo(old, percent === 0 ? stable : canary!.port)) ||
      (reply === old.reply && (old.path !== '/' || percent === 50 || serverOf(old) === undefined)),
    next: { stable: stable === undefined ? serverOf(root) : undefined },
    isHalf: percent === 50,
  }
}

/** A name that is no longer a site's gets 404, or what an unknown name beside it gets. */
function isUnknown(now: Visit, after: readonly Visit[]): boolean {
  const hosts = now.host === 'one.apps.test' ? ['unknown.corp.test', 'any.apps.test'] : ['unknown.corp.test']
  return now.reply === '404' || hosts.some((host) => find(after, { ...now, host }).reply === now.reply)
}

function rename({ site }: Situation): Edit {
  const added = `name-${draws}.corp.test`
  const hosts = pick([[...site.hosts, added], site.hosts.length > 1 ? site.hosts.slice(1) : [added]])
  return {
    ...patch({ hosts }),
    isRight: (old, now, after) =>
      hosts.map(concrete).includes(now.host) ? now.reply === old.reply : isUnknown(now, after),
    next: { hosts },
  }
}

const remove = (): Edit => ({
  title: 'remove',
  change: removal(),
  isRight: (_old, now, after) => isUnknown(now, after),
  next: { hosts: [], guards: {} },
})

function drawEdit(situation: Situation, { pools }: ConfigurationDocument): Edit {
  const { site, root } = situation
  if (site.open !== undefined) return maintenance(situation)
  if (site.stable !== undefined) return canaryStep(situation)
  const kinds = [maintenance, newServers, newCertificate, putRule, putRule, removeRule, pick([rename, rename, remove])]
  const hasCanary = pools.some(({ name, members }) => name === 'canary' && members[0]!.port === canary!.port)
  return pick(hasCanary && serverOf(root) !== String(canary!.port) ? [...kinds, canaryStep] : kinds)(situation)
}

/** The next document, or why the edit is refused. */
function submit(before: ConfigurationDocument, host: string, edit: Edit): ConfigurationDocument | string {
  try {
    const { document } = outcomeOf(converted(before, host, store), host, store, edit.change)
    return submissionErrors(revisionOf(document), revisionOf(before))[0]?.message ?? document
  } catch (error) {
    if (error.cause === undefined) throw error
    return error.cause
  }
}

/** What a removal has left of a site. */
function leftovers(before: ConfigurationDocument, after: ConfigurationDocument, hosts: readonly string[]): string[] {
  const text = JSON.stringify(after)
  const [used, usedNow] = [before, after].map((one) => referencesIn(expandedOf(one), 'pool'))
  const pools = after.pools.map(({ name }) => name).filter((name) => used.has(name) && !usedNow.has(name))
  return [...hosts.filter((host) => text.includes(`"${host}"`)), ...pools]
}

async function visitAll(hosts: readonly string[]): Promise<Visit[]> {
  const all = [...new Set([...hosts.map(concrete), 'unknown.corp.test', 'any.apps.test'])]
  const visits = all.flatMap((host) => [visit(httpPort, false, host, paths), visit(httpsPort, true, host, paths)])
  const unnamed = unknownHosts.slice(1).map((host) => visit(httpPort, false, host, paths))
  return (await Promise.all([...visits, ...unnamed])).flat()
}

/** The first wrong reply or certificate. `named`: the names of all sites. */
async function faultOf(edit: Edit, situation: Situation, after: Visit[], named: string[]) {
  const { site, before, root } = situation
  const isRightForOther = (old: Visit, now: Visit): boolean => {
    if (unknownHosts.includes(now.host)) return isRightForUnknown(edit, situation, now, after)
    if (named.map(concrete).includes(now.host) || old.reply === '404') return now.reply === old.reply
    return now.reply === find(after, { ...now, host: unknownHosts[0]! }).reply
  }
  const kept = (edit.next?.hosts ?? site.hosts).map(concrete)
  for (const now of after) {
    const old = find(before, now) ?? find(before, { ...now, host: root.host })
    const isOwn = kept.includes(now.host) || site.hosts.map(concrete).includes(now.host)
    if (!(isOwn ? edit.isRight(old, now, after) : isRightForOther(old, now)))
      return `${now.isSecure ? 'https' : 'http'}://${now.host}${now.path}: ${old.reply} became ${now.reply}`
    const staysNamed = named.map(concrete).includes(now.host) && (!isOwn || kept.includes(now.host))
    // `pair` lacks a new name, which then gets any certificate that has it.
    const isBorrowed = now.host.startsWith('name-') && before.some((one) => one.certificate === 'pair')
    if (
      now.isSecure &&
      staysNamed &&
      !isBorrowed &&
      now.certificate !== ((isOwn && edit.certificate) || old.certificate)
    )
      return `${now.host}: certificate ${old.certificate} became ${now.certificate}`
  }
  if (!edit.isHalf) return undefined
  const sample = await visit(httpsPort, true, root.host, Array<string>(100).fill('/'))
  const share = sample.filter((one) => serverOf(one) === String(canary!.port)).length
  return share === 50 ? undefined : `the canary got ${share}%`
}

test.after.always(() => Promise.all([canary!, ...servers].map((server) => server.close())))

test.serial(`${editCount} random edits have their effect and change no other site; at most 5% are refused`, judgeEdits)

;(replays === undefined ? test.serial : test.serial.skip)(
  `in ${sequenceCount} sequences of moves, canaries, renames and mounts, visitors keep their servers and guards hold`,
  async (t) => {
    draws = 0
    t.timeout(sequenceCount * 15_000)
    const proxy = await TestProxy.start(1, { replicate: () => undefined })
    t.teardown(() => proxy.stop())
    const [wrong, refused]: string[][] = [[], []]
    for (let round = 0; round < sequenceCount; round++) {
      const sequence = new MoveSequence({ proxy, pick, newServer })
      const fault = await sequence.play(stepsPerSequence)
      if (fault !== undefined) wrong.push(`${round} ${sequence.titles.join(', ')}: ${fault}`)
      refused.push(...sequence.refusals.map((line) => `${round} ${line}`))
    }
    const score = `HAECHI_SEED=${seed}: ${wrong.length} of ${sequenceCount} sequences wrong, ${refused.length} steps refused`
    t.log([score, ...refused.map((line) => `refused ${line}`), ...wrong.map((line) => `wrong ${line}`)].join('\n'))
    t.is(wrong.length, 0, score)
    t.true(refused.length <= 0.05 * sequenceCount * stepsPerSequence, score)
  },
)

async function judgeEdits(t: ExecutionContext): Promise<void> {
  draws = 0
  t.timeout(sequenceCount * 15_000)
  const proxy = await TestProxy.start()
  t.teardown(() => proxy.stop())
  const keyPairs = Object.entries(certificates).map(([name, hosts]) => authority.issue(name, hosts, { subject: name }))
  await proxy.proxy.setTlsMaterial(await materialOf({ keyPairs: await Promise.all(keyPairs) }))
  const [wrong, refused]: string[][] = [[], []]
  for (let round = 0; round < sequenceCount; round++) {
    const replay = replays?.find(([one]) => one === round)
    if (replay !== undefined) [draws, usedServers] = [replay[1]!, replay[2]!]
    else if (replays !== undefined) continue
    const start = `HAECHI_REPLAY=${round}:${draws}:${usedServers}`
    const source = sources[round % sources.length]!
    const listed = pick([['old'], ['old', 'pair']])
    let document = completed(source({ httpPort, httpsPort, store, pick, newServer }), listed, canary!.port)
    const sites: Site[] = initialSites.map((hosts) => ({ hosts, servers: new Set(), guards: {} }))
    await proxy.apply(document)
    let before = await visitAll(initialSites.flat())
    const unknown = before.filter(({ host }) => unknownHosts.includes(host))
    for (let step = 0; step < stepsPerSequence; step++) {
      for (const one of before.filter(serverOf))
        sites.find(({ hosts }) => hosts.map(concrete).includes(one.host))?.servers.add(serverOf(one)!)
      const site = pick(sites.filter(({ hosts }) => hosts.length > 0))
      const host = pick(site.hosts)
      const draft = SiteDraft.of(revisionOf(document), host, store)
      const root = find(before, { host: concrete(host), isSecure: true, path: '/' })
      const defaultServer = source.name === 'nginx' ? sites[0] : undefined
      const situation = {
        site,
        sites,
        defaultServer,
        unknown,
        before,
        root,
        rules: draft ? settingsOf(draft).rules : [],
      }
      const edit = drawEdit(situation, document)
      const title = `${round}.${step} ${source.name} ${host} ${edit.title}`
      const next = submit(document, host, edit)
      if (typeof next === 'string') {
        refused.push(`${title}: ${next}`)
        continue
      }
      await proxy.apply(next)
      const named = sites.flatMap(({ hosts }) => hosts)
      const after = await visitAll([...named, ...(edit.next?.hosts ?? [])])
      const left = edit.title === 'remove' ? leftovers(document, next, site.hosts) : []
      const fault = left.length > 0 ? `it leaves ${left.join()}` : await faultOf(edit, situation, after, named)
      if (fault !== undefined) wrong.push(`${title}: ${fault} (${start})`)
      if (fault !== undefined || edit.isHalf) continue
      ;[document, before] = [next, after]
      Object.assign(site, edit.next)
    }
  }
  const score = `HAECHI_SEED=${seed}: ${wrong.length} wrong and ${refused.length} refused of ${editCount}`
  t.log([score, ...refused.map((line) => `refused ${line}`), ...wrong.map((line) => `wrong ${line}`)].join('\n'))
  t.is(wrong.length, 0, score)
  t.true(refused.length <= 0.05 * editCount, score)
}
