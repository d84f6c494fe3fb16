/** Counts, in the kernel, whether the members of a transparent NAT listener respond through this node. Pure. */
import type { MemberSamples } from '../../health/return-path-report.ts'
import type { HealthOf } from '../shared/listeners.ts'
import type { Service } from './plan.ts'

/** A UDP member may owe no response, so only TCP is watched. */
export const isWatched = ({ transparent, protocol, targets }: Service): boolean =>
  transparent && protocol === 'tcp' && targets.length > 0

/** Routes belong to hosts, so members with one address share their counters. */
const counterName = (kind: 'syn' | 'reply', { name }: Service, address: string): string =>
  `${kind}-${name}.${address.replaceAll(':', '_')}`

const addressesOf = ({ targets }: Service): string[] => [...new Set(targets.map(({ address }) => address))]

export function watchCounters(service: Service): string[] {
  return addressesOf(service).flatMap((address) => [
    counterName('syn', service, address),
    counterName('reply', service, address),
  ])
}

/** The rules for the forwarded packets of one service. */
export function watchRules(service: Service, ip: 'ip' | 'ip6'): string[] {
  const counters = (kind: 'syn' | 'reply'): string =>
    addressesOf(service)
      .map((address) => `${address} : "${counterName(kind, service, address)}"`)
      .join(', ')
  return [
    `ct state new counter name ${ip} daddr map { ${counters('syn')} }`,
    `ct direction reply counter name ${ip} saddr map { ${counters('reply')} }`,
  ]
}

/** @param bytes the kernel's counters by name */
export function samplesOf(service: Service, bytes: ReadonlyMap<string, number>, healthOf: HealthOf): MemberSamples {
  return new Map(
    service.targets.map(({ name, address }) => {
      const member = `${service.pool}/${name}`
      const unanswered = bytes.get(counterName('syn', service, address)) ?? 0
      const responses = bytes.get(counterName('reply', service, address)) ?? 0
      return [
        member,
        { unanswered, responses, isUp: healthOf(service.pool, name) === 'up', graceMs: service.returnPathGraceMs },
      ]
    }),
  )
}
