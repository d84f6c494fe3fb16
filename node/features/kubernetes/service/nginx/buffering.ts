/** Adapts the request buffering of the ingress-nginx profile to one Ingress. Pure. */
import { bufferBytes } from '../../../../config/values/request-buffering.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import type { Ingress } from '../model/objects.ts'
import type { AnnotationGroup } from './effects.ts'
import { Annotations, bytesOf } from './reader.ts'
import { statementsOf } from './statements.ts'

export function bufferingOf(ingress: Ingress): AnnotationGroup {
  // A separate reader, because this alone does not translate the snippet.
  const snippet = statementsOf(new Annotations(ingress).read('configuration-snippet') ?? '') ?? []
  return (annotations) => {
    const isOff =
      annotations.matching('proxy-request-buffering', /^(?:on|off)$/, 'on, off') === 'off' ||
      snippet.some((statement) => statement.join(' ') === 'proxy_request_buffering off')
    if (isOff) return { route: () => ({ requestBuffering: { enabled: false } }) }
    const limit = bytesOf(new Annotations(ingress).read('proxy-body-size') ?? '') ?? bufferBytes.ingressDefault
    const maxBytes = Math.min(limit || Infinity, bufferBytes.importedMax)
    if (maxBytes !== limit) annotations.warnings.push(kubernetesMessages.bufferingCapped({ bytes: maxBytes }))
    return maxBytes > bufferBytes.ingressDefault ? { route: () => ({ requestBuffering: { maxBytes } }) } : {}
  }
}
