/** Reports the served Services of type LoadBalancer that a change puts under a policy's allow lists. Pure. */
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { kubernetesPolicyMessages } from './messages/policy-en.ts'
import { ownerOf } from './service/model/names.ts'
import { allowListsFor } from './service/policy/services.ts'

export function restrictedServices(before: ExpandedDocument, after: ExpandedDocument): Hazard[] {
  return (after.discovery?.kubernetes ?? []).flatMap(({ name, controller }, at): Hazard | [] => {
    if (controller?.policy?.allow === undefined) return []
    const former = before.discovery?.kubernetes?.find((one) => one.name === name)?.controller
    const prefix = ownerOf(name, 'Service', '')
    const served = before.listeners.flatMap(({ managedBy }) =>
      managedBy?.startsWith(prefix) ? managedBy.slice(prefix.length) : [],
    )
    const services = [...new Set(served)].filter(
      (key) => allowListsFor(key, controller.policy).length > 0 && allowListsFor(key, former?.policy).length === 0,
    )
    if (services.length === 0) return []
    const message = kubernetesPolicyMessages.servicesRestricted({ service: services[0]!, total: services.length })
    const field = `/discovery/kubernetes/${at}/controller/policy`
    return { kind: 'risky-setting', object: name, field, isHard: false, message }
  })
}
