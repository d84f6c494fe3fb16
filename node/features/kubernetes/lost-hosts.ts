/** Reports the namespaces that a change of `sharedHosts` takes a served host from. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { maxHazards, type Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { kubernetesPolicyMessages } from './messages/policy-en.ts'
import { sharingOf } from './service/ingress/sharing.ts'
import { ownerOf } from './service/model/names.ts'

export function* lostHosts(before: ExpandedDocument, after: ExpandedDocument): Steps<Hazard[]> {
  const hazards = new Map<string, Hazard>()
  for (const [at, { name, controller }] of (after.discovery?.kubernetes ?? []).entries()) {
    const former = before.discovery?.kubernetes?.find((one) => one.name === name)?.controller
    if (former === undefined || controller === undefined || same(former.sharedHosts, controller.sharedHosts)) continue
    const { permits } = sharingOf(controller)
    const namespaces = new Map(before.pools.map((pool) => [pool.name, pool.managedBy?.split('/')[3]]))
    const listeners = before.listeners.filter(({ managedBy }) => managedBy === ownerOf(name, 'Ingress'))
    const field = `/discovery/kubernetes/${at}/controller/sharedHosts`
    for (const { hosts, pool, pools } of listeners.flatMap(({ routes }) => routes)) {
      yield
      const namespace = namespaces.get(pool ?? pools?.[0]?.pool ?? '')
      if (namespace === undefined) continue
      for (const host of hosts.filter((one) => permits(namespace, one) === false)) {
        const message = kubernetesPolicyMessages.hostLost({ namespace, host })
        hazards.set(message.text, { kind: 'risky-setting', object: host, field, isHard: false, message })
      }
    }
  }
  return [...hazards.values()].slice(0, maxHazards)
}
