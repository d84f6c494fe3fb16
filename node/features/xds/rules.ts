/** Checks of the xDS server and its pools. A setting that clients would not apply is an error or a warning. */
import { coded, type Message } from '../../../messages/message.ts'
import { unusedPoolFields } from '../../config/rules/field-traffic.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Pool, Problem } from '../../config/schema/document.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { checkUnique } from '../../config/rules/unique-names.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { xdsMessages } from './messages/en.ts'
import { isMarked, targetsOf } from './targets.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { partsOfSite } from '../../config/schema/site-parts.ts'
import { settingNamesOf } from '../../config/schema/site.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { addressesOf, ownAddressesOf } from '../../config/values/listener-address.ts'

const knownWarnings = new WeakMap<ExpandedDocument, Problem[]>()

export const xdsRules: FeatureRules = {
  check: checkServer,
  checkInSteps: checkPools,
  ports({ xds }, { id, host }) {
    const address = xds?.listen?.find(({ node }) => node === id)?.address ?? host
    return (['port', 'plaintextPort'] as const).flatMap((key) =>
      xds?.[key] === undefined ? [] : { field: `/xds/${key}`, transport: 'TCP', address, port: xds[key] },
    )
  },
  *prepareSubmission(document) {
    if (!knownWarnings.has(document)) knownWarnings.set(document, yield* findWarnings(document))
  },
  warnings: (document) => knownWarnings.get(document) ?? atOnce(findWarnings(document)),
  standaloneErrors: ({ xds }) =>
    xds === undefined ? [] : [{ field: '/xds', message: xdsMessages.needsCluster().text }],
}

function checkServer({ xds, listeners, vips }: ExpandedDocument, out: ProblemList): void {
  if (xds === undefined) return
  const { listen = [] } = xds
  if ((xds.port ?? xds.plaintextPort) === undefined) out.add('/xds/port', xdsMessages.portRequired())
  else if (xds.port === xds.plaintextPort) out.add('/xds/plaintextPort', xdsMessages.samePort())
  else if ((xds.port === undefined) !== (xds.certificate === undefined))
    out.add('/xds/certificate', xdsMessages.certificateWithPort())
  checkUnique(xds.credentials, '/xds/credentials', 'name', out)
  checkUnique(listen, '/xds/listen', 'node', out)
  for (const key of ['port', 'plaintextPort'] as const) {
    const port = xds[key] ?? 0
    const taken = listeners.find((one) => {
      if (one.protocol === 'udp' || port < one.port || port > (one.portEnd ?? one.port)) return false
      // The document does not have the nodes' addresses, so any address but a VIP may be one of them.
      if (ownAddressesOf(one).length > 0) return true
      return listen.some(({ address }) => ['0.0.0.0', '::', ...addressesOf(one, { vips })].includes(address))
    })
    if (taken !== undefined) out.add(`/xds/${key}`, xdsMessages.portTaken({ name: taken.name, port: String(port) }))
  }
}

function* checkPools(document: ExpandedDocument, out: ProblemList): Steps {
  if (entriesWith(document.pools, 'xds').length === 0) return
  for (const [field, message] of (yield* targetsOf(document)).errors) out.add(field, message)
  for (const [at, pool] of document.pools.entries()) {
    if (!isMarked(pool)) continue
    if (pool.xds?.host !== undefined && pool.xds.listener === undefined)
      out.add(`/pools/${at}/xds/host`, xdsMessages.hostUnused())
    checkSitesOf(pool, document, out)
    const meshed = pool.discover?.findIndex(({ connect }) => connect === true) ?? -1
    if (meshed >= 0) out.add(`/pools/${at}/discover/${meshed}/connect`, xdsMessages.unsupported({ pool: pool.name }))
    // An SRV name brings its own ports.
    const portless = pool.members.findIndex(({ address, port }) => port === 0 && !address.startsWith('_'))
    if (portless >= 0) out.add(`/pools/${at}/members/${portless}/port`, xdsMessages.needsPort())
    yield
  }
}

/** Clients that follow a listener's routes for a host cannot apply the policy of that host. */
function checkSitesOf({ name: pool, xds }: Pool, { sites }: ExpandedDocument, out: ProblemList): void {
  if (sites === undefined || xds?.listener === undefined) return
  for (const site of siteIndexOf(sites).covering(xds.host ?? pool, xds.listener))
    for (const { owner, field } of partsOfSite(site, sites.indexOf(site)))
      for (const key of settingNamesOf(owner)) out.add(`${field}/${key}`, xdsMessages.unsupported({ pool }))
}

function* findWarnings(document: ExpandedDocument): Steps<Problem[]> {
  const { xds, pools } = document
  const warnings: Problem[] = []
  const warn = (field: string, message: Message): number => warnings.push({ field, ...coded('message', message) })
  if (xds?.plaintextPort !== undefined) warn('/xds/plaintextPort', xdsMessages.plaintext())
  if (xds?.credentials.length === 0) warn('/xds/credentials', xdsMessages.noCredentials())
  const first = pools.findIndex(isMarked)
  if (first < 0) return warnings
  if (xds === undefined) warn(`/pools/${first}/xds`, xdsMessages.off())
  const bypassed = yield* bypassedListeners(document)
  for (const [at, pool] of pools.entries()) {
    if (!isMarked(pool) || warnings.length >= ProblemList.limit) continue
    const name = bypassed.get(pool.name)
    if (name !== undefined) warn(`/pools/${at}/xds`, xdsMessages.bypassed({ name }))
    // Many members may have the same field.
    const byLabel = Map.groupBy(unusedPoolFields(pool, ['xds']), ({ label }) => label)
    for (const key of [...byLabel.values()].map(([first]) => first!.pointer))
      warn(`/pools/${at}/${key}`, key === 'tls' ? xdsMessages.ownTls() : xdsMessages.proxyOnly())
    yield
  }
  return warnings
}

/** By pool: a listener that sends traffic to it on a route that no xDS client follows. */
function* bypassedListeners(document: ExpandedDocument): Steps<Map<string | undefined, string>> {
  const { followed } = yield* targetsOf(document)
  const bypassed = new Map<string | undefined, string>()
  for (const listener of document.listeners.filter(isEnabled)) {
    if (!followed.has(listener)) bypassed.set(listener.pool, listener.name)
    for (const route of listener.routes.filter(isEnabled))
      if (!followed.has(route)) for (const { pool } of route.pools ?? [route]) bypassed.set(pool, listener.name)
    yield
  }
  return bypassed
}
