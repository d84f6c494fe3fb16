/** The controller that a check plans for. */
import { isIP } from 'node:net'
import { validateDocument } from '../../../../config/validate.ts'
import type { ApiObject } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'
import { Revision } from '../../../../config/revision/revision.ts'

export type Target = Pick<PlanInput, 'active' | 'connection' | 'settings'>

interface AddressRequests {
  readonly loadBalancerIP?: string
  readonly addresses?: readonly { readonly value?: string }[]
}

/** Reserved for benchmarks and documentation. They appear only in the plan. */
const spareAddresses = ['198.18.0.0/16', '2001:db8::/112']

/** A new controller that has every address and address pool that these objects ask for. */
export function defaultTarget(objects: readonly ApiObject[]): Target {
  const connection = 'check'
  const kubernetes = [
    {
      name: connection,
      url: 'https://kubernetes.invalid',
      controller: { addressPool: spareAddresses, profile: 'ingress-nginx' },
    },
  ]
  const result = validateDocument({ discovery: { kubernetes } })
  if (!result.ok) throw new Error('the default controller is not valid')
  const { document } = result
  const annotations = objects.flatMap(({ metadata }) => Object.entries(metadata.annotations ?? {}))
  const requested = [
    ...annotations.flatMap(([key, value]) => (/^(metallb|haechi)\b/.test(key) ? value.split(/[\s,]+/) : [])),
    ...objects.flatMap(({ spec = {} }) => {
      const { loadBalancerIP = '', addresses = [] } = spec as AddressRequests
      return [loadBalancerIP, ...addresses.map(({ value = '' }) => value)]
    }),
  ]
  const addressPool = [...spareAddresses, ...new Set(requested.filter((text) => isIP(text) !== 0))]
  const poolNames = new Set(annotations.flatMap(([key, value]) => (key.endsWith('/address-pool') ? value.trim() : [])))
  const namedPools = [...poolNames].map((name) => ({ name, addresses: addressPool }))
  return {
    active: new Revision(document),
    connection,
    settings: { ...document.discovery!.kubernetes[0]!.controller!, addressPool, namedPools },
  }
}
