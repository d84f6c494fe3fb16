/** The table of who can reach what: a row for each name, listener and path whose guards or servers differ. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { stranger } from './clients.ts'
import type { Survey } from './findings.ts'
import { isOfRule, restricts, type Guard } from './guards.ts'
import { lossesBySpelling } from './losses.ts'
import { Model } from './model.ts'
import { unnamed } from './probes.ts'
import { conditionsOf, labelOf, placeOf, urlOf } from './texts.ts'
import { uncheckedIn } from './unchecked.ts'
import { selectsClients, viewKey, type Trace, type View } from './view.ts'
import { samplesFor } from './samples.ts'

type Place = ReturnType<typeof placeOf>

interface Row extends Place {
  readonly path: string
  readonly url: string
  readonly condition: string
  readonly route: string
  readonly action: Exclude<Trace['action'], 'none'>
  readonly pools: readonly string[]
  readonly audience: 'everyone' | 'restricted' | 'nobody'
  readonly guards: readonly (Pick<Guard, 'kind' | 'setting' | 'isDerived'> & { readonly message: Message })[]
}

interface Table {
  readonly rows: Row[]
  readonly notChecked: (Place & { readonly message: Message })[]
}

const maxRows = 50_000

const isExemptByAddress = ({ view, probe, client }: Trace): boolean =>
  !client.isPublic && view.rules.length > 0 && view.trace(probe, stranger).guards.some(isOfRule)

function rowOf(trace: Trace): Row {
  const { view, probe, route, action, pools } = trace
  const guards = [
    ...new Map(trace.guards.map((guard) => [`${guard.setting} ${guard.kind} ${guard.key}`, guard])).values(),
  ]
  const isRefused =
    action === 'none' ||
    action === 'refuse' ||
    guards.some(
      (guard) => guard.kind === 'deny' || guard.lacksTls === true || (guard.kind === 'certificate' && guard.isDerived),
    )
  const isRestricted =
    (route !== undefined && selectsClients(route) && conditionsOf(trace) !== '') ||
    isExemptByAddress(trace) ||
    guards.some(
      (guard) =>
        restricts(guard) || guard.verdict === 'refuses' || guard.kind === 'geo' || guard.kind === 'maintenance',
    )
  return {
    ...placeOf(view),
    path: probe.path.replaceAll(new RegExp(unnamed, 'gi'), '*'),
    url: urlOf(trace),
    condition: conditionsOf(trace),
    route: route?.name ?? '',
    action: isRefused ? 'refuse' : action,
    pools: isRefused ? [] : pools,
    audience: isRefused ? 'nobody' : isRestricted ? 'restricted' : 'everyone',
    guards: guards.map((guard) => ({
      kind: guard.kind,
      setting: guard.setting,
      isDerived: guard.isDerived,
      message: labelOf(guard),
    })),
  }
}

const resultOf = ({ route, action, pools, guards }: Trace): string =>
  [route?.name, action, ...pools, ...guards.map(({ kind, setting, skipsBody }) => [kind, setting, skipsBody])].join()

/** The result at the nearest path above. */
function inherited(results: ReadonlyMap<string, string>, path: string): string | undefined {
  for (let parent = path; parent !== '';) {
    parent = parent.slice(0, Math.max(0, parent.lastIndexOf('/')))
    const result = results.get(`${parent}/${unnamed}`) ?? results.get(parent || '/')
    if (result !== undefined) return result
  }
  return undefined
}

function* addRows(view: View, survey: Survey, { rows, notChecked }: Table): Steps {
  const { requests, isComplete } = yield* samplesFor([view])
  const plain = new Map<string, string>()
  const conditional = new Set<string>()
  const shown = new Set<string>()
  for (const [probe, client] of requests) {
    yield
    const trace = view.trace(probe, client)
    const [{ path, spellingOf }, result] = [probe, resultOf(trace)]
    if (probe.match === undefined && client === requests[0]![1]) {
      const expected = plain.get(spellingOf ?? path) ?? inherited(plain, path)
      if (result !== expected && (spellingOf === undefined || skipsGuards(trace, spellingOf))) {
        rows.push(rowOf(trace))
        shown.add(path)
      }
      plain.set(path, result)
    } else if (result !== plain.get(path)) {
      // Each row for the public needs its own exceptions for listed addresses.
      const key = probe.match === undefined && shown.has(path) ? `${result} ${path}` : result
      if (conditional.has(key)) continue
      conditional.add(key).add(result)
      rows.push(rowOf(trace))
    }
  }
  const limits =
    isComplete && !survey.incomplete.has(viewKey(view))
      ? []
      : [exposureMessages.uncheckedSize({ listener: view.listener.name })]
  for (const message of [...uncheckedIn(view), ...limits]) notChecked.push({ ...placeOf(view), message })
}

const skipsGuards = (trace: Trace, path: string): boolean =>
  lossesBySpelling(trace.view.trace({ path, method: 'GET' }, trace.client), trace).length > 0

/** @param host in lower case; with it, unknown hosts have rows only where they reach its servers */
export function* tableOf(survey: Survey, host?: string): Steps<Table> {
  const model = yield* Model.of(survey.revision)
  const table: Table = { rows: [], notChecked: [] }
  const names =
    host === undefined
      ? [...model.listeners.flatMap((one) => model.namesOn(one)), ...model.sites.byHost.keys()]
      : [host]
  const servers = new Set<string>()
  for (const name of new Set(names))
    // A site's policy also holds where its name reaches other servers.
    for (const view of yield* model.viewsOf(name, model.sites.covering(name).length > 0)) {
      if (table.rows.length >= maxRows)
        return {
          ...table,
          notChecked: [...table.notChecked, { ...placeOf(view), message: exposureMessages.uncheckedRest() }],
        }
      for (const server of view.servers) servers.add(server)
      yield* addRows(view, survey, table)
    }
  for (const listener of model.listeners) {
    const view = model.view(listener, unknownHost)
    if (host === undefined ? view.servers.size > 0 : !view.servers.isDisjointFrom(servers))
      yield* addRows(view, survey, table)
    yield
  }
  return table
}
