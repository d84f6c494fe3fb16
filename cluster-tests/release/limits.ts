/**
 * The limits that users can reach and that no schema states. The keys are part of the records: keep a key when its
 * constant is renamed.
 */
import { maxPeers } from '../../consensus/core/membership.ts'
import { maxSilences } from '../../node/operations/alarms/record.ts'
import { apiLimits } from '../../node/api/server.ts'
import { maxForwardMembers } from '../../node/config/rules/forward.ts'
import { maxPatterns } from '../../node/config/rules/route.ts'
import { sourceLimits } from '../../node/config/schema/discovery.ts'
import { discoveryLimits } from '../../node/config/schema/dns.ts'
import { documentLimits, durationLimits } from '../../node/config/schema/document.ts'
import { maxAbuseSettings } from '../../node/features/abuse/schema.ts'
import { gslbLimits } from '../../node/features/gslb/schema.ts'
import { maxErrorPageBytes } from '../../node/config/schema/http.ts'
import { portLimits } from '../../node/config/schema/layer4.ts'
import { limitsOfLimits } from '../../node/config/schema/base/limits.ts'
import { maxSessionEntries } from '../../node/config/schema/persistence.ts'
import { maxPatternGroups, maxPatternSize } from '../../node/config/values/pattern.ts'
import { maxVariablesPerValue } from '../../node/config/values/variables.ts'
import { yamlLimits } from '../../node/config/yaml/yaml-limits.ts'
import { registrationLimits } from '../../node/traffic/discovery/registration/store.ts'
import { banLimits } from '../../node/features/abuse/service/bans/table.ts'
import { maxBodyBytes as maxProbeBodyBytes } from '../../node/traffic/health/probe/expectation.ts'
import { maxPorts } from '../../node/features/kubernetes/service/services/service.ts'
import { maxViewers } from '../../node/observe/requests/limits.ts'
import { maxTokenBytes } from '../../node/features/auth/filter/token.ts'
import { maxSessionHeaderBytes } from '../../node/features/login/filter/session-cookies.ts'
import { maxDecodedBytes } from '../../node/traffic/proxy/http/message/field-block.ts'
import { maxFields, maxTargetBytes } from '../../node/traffic/proxy/http/message/head.ts'
import { maxListeners, maxMembers, maxPools, maxRoutes } from '../../node/traffic/proxy/shared/memory.ts'
import { maxHelloBytes } from '../../node/traffic/proxy/tls/client-hello.ts'
import { maxProxyHeaderBytes } from '../../node/traffic/proxy/transport/proxy-protocol.ts'
import { stateLimits } from '../../node/state/bounded.ts'
import { commandLimits } from '../../node/state/encoding/command.ts'
import { fileLimits } from '../../node/state/files.ts'
import { historyLimits } from '../../node/state/revisions/history.ts'
import { recordLimits } from '../../node/state/records.ts'
import { watchLimits } from '../../node/state/watches.ts'
import { referenceLimits } from '../../node/features/kubernetes/service/watches/referenced.ts'
import { mapLimits } from '../../node/features/maps/schema.ts'
import { scriptLimits } from '../../node/features/scripts/limits.ts'
import { maxFiles as maxNginxFiles } from '../../node/import/nginx/includes.ts'
import { selectionLimits } from '../../node/config/change/objects.ts'
import { bufferBytes } from '../../node/config/values/request-buffering.ts'
import { maxFiles as maxBufferFiles } from '../../node/features/buffering/filter/channel.ts'
import { queueBytes } from '../../node/features/syslog/values.ts'
import { maxOutcomeBytes } from '../../node/operations/system/task.ts'
import { grantLimits } from '../../node/state/accounts/grants.ts'
import { maxChain } from '../../node/traffic/certificates/parts.ts'
import { maxFindings } from '../../node/observe/finding-schemas.ts'
import { maxAlarms } from '../../node/operations/alarms/candidates.ts'
import { maxQueuedRequests } from '../../node/traffic/proxy/http/queued-request.ts'
import { maxProbes as maxExposureProbes } from '../../node/changes/exposure/probes.ts'
import { maxNeighbors } from '../../node/changes/exposure/ways-around.ts'
import { maxDerivedSites } from '../../node/config/sites/derived-guards.ts'
import { ruleLimits } from '../../node/config/values/rule-limits.ts'
import { maxDiskBytes as maxReportBytes } from '../../node/features/reports/service/sheet-files.ts'
import { keptMonths } from '../../node/features/reports/values.ts'
import { maxReported as maxReportedDependencies } from '../../node/observe/dependencies/entry.ts'
import { maxDelayedRequests } from '../../node/traffic/proxy/filters/rate-delay.ts'
import { maxQueuedConnections } from '../../node/traffic/proxy/listener/connection-queue.ts'
import { maxGrowthBytes } from '../../node/traffic/proxy/rules/actions.ts'
import { limitFact } from './facts.ts'

const maximums: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  cluster: { peers: maxPeers, silences: maxSilences, sessionEntries: maxSessionEntries },
  api: {
    requestsPerMinute: apiLimits.requestsPerMinute,
    connectionsPerAddress: apiLimits.connectionsOfOne,
    eventStreams: apiLimits.events.maxStreams,
    eventStreamsPerClient: apiLimits.events.maxStreamsOfClient,
    webSockets: apiLimits.live.maxSockets,
  },
  document: documentLimits,
  patterns: { count: maxPatterns, size: maxPatternSize, groups: maxPatternGroups },
  ports: portLimits,
  access: limitsOfLimits,
  forward: { members: maxForwardMembers },
  proxy: { listeners: maxListeners, members: maxMembers, pools: maxPools, routes: maxRoutes },
  request: { fields: maxFields, targetBytes: maxTargetBytes, clientHelloBytes: maxHelloBytes },
  state: stateLimits,
  commands: commandLimits,
  history: { revisions: historyLimits.revisions, bytes: historyLimits.bytes },
  yaml: yamlLimits,
  http: {
    errorPageBytes: maxErrorPageBytes,
    variablesPerValue: maxVariablesPerValue,
    decodedHeadBytes: maxDecodedBytes,
  },
  sources: sourceLimits,
  dns: discoveryLimits,
  registrations: { perToken: registrationLimits.perToken },
  gslb: gslbLimits,
  bans: { ...banLimits, settings: maxAbuseSettings },
  files: fileLimits,
  records: recordLimits,
  auth: { tokenBytes: maxTokenBytes, sessionBytes: maxSessionHeaderBytes },
  health: { bodyBytes: maxProbeBodyBytes },
  kubernetes: { servicePorts: maxPorts },
  kubernetesReferences: referenceLimits,
  maps: mapLimits,
  scripts: scriptLimits,
  watches: { open: watchLimits.open, kept: watchLimits.kept, durationMs: watchLimits.maxMs },
  liveRequests: { viewers: maxViewers },
  proxyProtocol: { headerBytes: maxProxyHeaderBytes },
  certificates: { chain: maxChain },
  grants: grantLimits,
  import: { nginxFiles: maxNginxFiles },
  requestBuffers: { memoryBytesPerBody: bufferBytes.memoryMax, files: maxBufferFiles },
  selections: selectionLimits,
  syslogQueueBytes: queueBytes,
  system: { resultBytes: maxOutcomeBytes },
  status: { findings: maxFindings, alarms: maxAlarms },
  worker: {
    queuedRequests: maxQueuedRequests,
    queuedConnections: maxQueuedConnections,
    delayedRequests: maxDelayedRequests,
  },
  rules: { ...ruleLimits, growthBytes: maxGrowthBytes },
  sites: { derived: maxDerivedSites },
  exposure: { probes: maxExposureProbes, neighbors: maxNeighbors },
  reports: { months: keptMonths, diskBytes: maxReportBytes },
  expiry: { entriesPerNode: maxReportedDependencies },
}

export function limitFacts(): string[] {
  return [
    ...Object.entries(maximums).flatMap(([area, limits]) => [
      `${area}:object`,
      ...Object.entries(limits).map(([name, value]) => limitFact(`${area}.${name}`, 'maximum', value)),
    ]),
    'durationMs:object',
    ...Object.entries(durationLimits).flatMap(([field, { minimumMs, maximumMs }]) => [
      limitFact(`durationMs.${field}`, 'minimum', minimumMs),
      limitFact(`durationMs.${field}`, 'maximum', maximumMs),
    ]),
  ]
}
