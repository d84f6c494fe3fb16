/** What Kubernetes controllers and sources must fulfil beyond their shape. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { checkedSources } from '../../config/rules/discovery.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { readAddressRange } from '../../config/values/address-range.ts'
import { controllerErrors } from './controller-rules.ts'
import { kubernetesMessages } from './messages/en.ts'

const sourceFields = { required: ['connection', 'namespace', 'service'], optional: ['portName', 'port'] } as const

/** The names of Kubernetes namespaces, Services and ports (RFC 1123 labels). */
const label = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/

export const kubernetesRules: FeatureRules = {
  check(document, out) {
    for (const [index, { controller }] of (document.discovery?.kubernetes ?? []).entries()) {
      if (controller === undefined) continue
      const field = `/discovery/kubernetes/${index}/controller/addressPool`
      if (controller.addressPool.length === 0) out.add(field, kubernetesMessages.emptyAddressPool())
      for (const [position, text] of controller.addressPool.entries())
        if (readAddressRange(text) === undefined) out.add(`${field}/${position}`, kubernetesMessages.badAddressRange())
    }
    for (const { source, field } of checkedSources(document, 'kubernetes', sourceFields, out)) {
      for (const name of ['namespace', 'service', 'portName'] as const)
        if (!label.test(source[name] ?? 'a')) out.add(`${field}/${name}`, kubernetesMessages.expectedName())
      if (source.port !== undefined && source.portName !== undefined)
        out.add(`${field}/port`, rulesMessages.eitherOr({ one: 'portName', other: 'port' }))
    }
  },
  derivedErrors: controllerErrors,
  standaloneErrors({ discovery }) {
    const message = kubernetesMessages.needsCluster().text
    return (discovery?.kubernetes ?? []).flatMap(({ controller }, index) =>
      controller === undefined ? [] : { field: `/discovery/kubernetes/${index}/controller`, message },
    )
  },
}
