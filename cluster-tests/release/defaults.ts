/**
 * The defaults that code applies and that no schema states. The keys are part of the records: keep a key when its
 * constant is renamed.
 */
import { defaultMtu } from '../../appliance-image/settings/interfaces.ts'
import { thresholdDefaults } from '../../node/config/schema/alarm-thresholds.ts'
import { sourceDefaults } from '../../node/config/schema/discovery.ts'
import { defaultDns } from '../../node/config/schema/dns.ts'
import { defaultResponsesPerSecond } from '../../node/features/gslb/schema.ts'
import { defaultFailures } from '../../node/config/schema/base/health.ts'
import { defaultListenerDrain, defaultUdpTimeout } from '../../node/config/schema/layer4.ts'
import { cacheStoreDefaults, diskDefaults } from '../../node/features/cache/values.ts'
import { wafEngineDefaults } from '../../node/features/waf/values.ts'
import { defaultDrainTimeout } from '../../node/observe/takeover/draining.ts'
import { defaultGroup } from '../../node/cluster/failover/placement.ts'
import { defaultBindLockPort } from '../../vip/announce/bind.ts'
import { defaultTable } from '../../vip/fence/ruleset.ts'
import { defaultFact } from './facts.ts'
import { defaultHealth } from '../../node/features/consul/schema.ts'
import { bufferBytes, bufferDefaults } from '../../node/config/values/request-buffering.ts'
import { withDefaults } from '../../node/features/syslog/values.ts'
import { defaultRetentionDays } from '../../node/features/explain/values.ts'
import { defaultExpiryLimit } from '../../node/observe/dependencies/schemas.ts'

const { name, host, ...collectorDefaults } = withDefaults({ name: '', host: '' })

const defaults: Readonly<Record<string, object>> = {
  alarms: thresholdDefaults,
  sources: { ...sourceDefaults, health: defaultHealth },
  dns: defaultDns,
  gslb: { responsesPerSecond: defaultResponsesPerSecond },
  health: { failures: defaultFailures },
  listeners: { drain: defaultListenerDrain, udpTimeout: defaultUdpTimeout },
  cache: cacheStoreDefaults,
  diskCache: diskDefaults,
  waf: wafEngineDefaults,
  failover: { drainTimeout: defaultDrainTimeout, group: defaultGroup },
  host: { mtu: defaultMtu, bindLockPort: defaultBindLockPort, nftablesTable: defaultTable },
  requestBuffers: bufferDefaults,
  requestBuffering: { maxBytes: bufferBytes.bodyDefault, ingressMaxBytes: bufferBytes.ingressDefault },
  syslog: { ...collectorDefaults, tlsPort: withDefaults({ name, host, transport: 'tls' }).port },
  failedRequests: { retentionDays: defaultRetentionDays },
  expiry: { limit: defaultExpiryLimit },
}

export function defaultFacts(): string[] {
  return Object.entries(defaults).flatMap(([area, values]) => [
    `${area}:object`,
    ...Object.entries(values).map(([key, value]) => defaultFact(`${area}.${key}`, value)),
  ])
}
