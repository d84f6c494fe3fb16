/**
 * The source with `connect`: the sidecars of a service, for as long as intentions allow Haechi to reach it.
 * A sidecar may check intentions only in the handshake. Removing the members also ends the use of pooled connections.
 */
import type { Message } from '../../../../messages/message.ts'
import { consulMessages } from '../messages/en.ts'
import { watchConsul, type ConsulContext } from './consul.ts'
import { allowedQuery, sidecarId } from './mesh-queries.ts'
import type { MeshWatch } from './mesh-watch.ts'
import { sendQuery } from './query.ts'

/** No watch reports a change of the default policy, so a verdict of this age is checked with the next list. */
const verdictMs = 45_000

/** Resolves in a later turn of the event loop, so that many sources do not all send a query in the same one. */
type Pace = () => Promise<void>

/** Returns when the source must start over, because the mesh watch or the trust domain has been replaced. */
export async function watchSidecars(context: ConsulContext, mesh: MeshWatch, pace: Pace): Promise<void> {
  let change = Promise.withResolvers<void>()
  const wake = (): void => change.resolve()
  const nextChange = async (): Promise<boolean> => {
    await change.promise
    await pace()
    change = Promise.withResolvers()
    return !context.signal.aborted && !mesh.isStopped
  }
  mesh.listeners.add(wake)
  context.signal.addEventListener('abort', wake)
  try {
    wake()
    while (await nextChange()) {
      if (mesh.trustDomain !== undefined) return await reportSidecars(context, mesh, wake, nextChange)
      if (mesh.problem !== undefined) context.fail(mesh.problem)
    }
  } finally {
    mesh.listeners.delete(wake)
  }
}

async function reportSidecars(
  context: ConsulContext,
  mesh: MeshWatch,
  wake: () => void,
  nextChange: () => Promise<boolean>,
): Promise<void> {
  const service = context.settings.service!
  const trustDomain = mesh.trustDomain!
  // Checked before the watch starts, so that a source needs only one connection to the agent at its start.
  let verdict = await checkIntentions(context, mesh)
  const latest: { list?: Parameters<ConsulContext['report']>; atMs: number; error?: unknown } = { atMs: 0 }
  const report: ConsulContext['report'] = (...list) => {
    Object.assign(latest, { list, atMs: performance.now() })
    wake()
  }
  watchConsul({ ...context, report }, (...entry) => sidecarId(trustDomain, service, ...entry)).catch(
    (error: unknown) => {
      latest.error = error
      wake()
    },
  )
  while ((await nextChange()) && mesh.trustDomain === trustDomain) {
    if (latest.error !== undefined) throw latest.error
    if (verdict.rule !== ruleOf(mesh, service) || latest.atMs - verdict.atMs > verdictMs)
      verdict = await checkIntentions(context, mesh)
    if (verdict.denial !== undefined) context.report([], verdict.denial)
    else if (latest.list !== undefined) {
      const [endpoints, problem, maxGraceMs] = latest.list
      const missing = endpoints.length === 0 && maxGraceMs !== 0 ? consulMessages.noSidecars({ service }) : undefined
      context.report(endpoints, mesh.problem ?? missing ?? problem, maxGraceMs)
    }
  }
}

type Rule = 'unknown' | 'none' | 'allow' | 'deny'

function ruleOf({ intentions }: MeshWatch, service: string): Rule {
  if (intentions === undefined) return 'unknown'
  const denies = intentions.get(service.toLowerCase()) ?? intentions.get('*')
  return denies === undefined ? 'none' : denies ? 'deny' : 'allow'
}

/** Members are removed only if Consul confirms the denial. In all other cases the sidecar decides. */
async function checkIntentions(
  { server, settings, signal }: ConsulContext,
  mesh: MeshWatch,
): Promise<{ readonly rule: Rule; readonly atMs: number; readonly denial?: Message }> {
  const names = { identity: mesh.access.identity, service: settings.service! }
  const [rule, atMs] = [ruleOf(mesh, names.service), performance.now()]
  if (rule === 'allow' || rule === 'unknown') return { rule, atMs }
  const query = allowedQuery(names.identity, names.service)
  if (query.read((await sendQuery(server, query, signal)).body)) return { rule, atMs }
  return { rule, atMs, denial: rule === 'deny' ? consulMessages.denied(names) : consulMessages.deniedByDefault(names) }
}
