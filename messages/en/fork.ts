/** The choice between the histories of a forked cluster. */
import { defineMessages } from '../message.ts'

export const forkMessages = defineMessages('fork', {
  atRevision: '{{nodes}} at revision {{revision}}',
  otherServes: 'the cluster has forked, and the history of {{nodes}} is being served. Run haechi recover',
  noFailover: 'the history has forked, so a failover may fail or serve another configuration',
  unlisted: 'the history of {{nodes}} lists other machines, so both sides may hold the VIPs until one is powered off',
  none: 'the cluster has only one history',
  unknownMember: 'the machine {{node}} is not a reachable node or witness of this cluster',
  otherSideMissing:
    'the other history is not reachable. Start or upgrade {{nodes}}. If a machine is lost for good, remove it with haechi node remove',
  needsAll:
    'this history has no leader, so keeping it needs every machine. Start or upgrade {{nodes}}. If a machine is lost for good, stop all nodes and force a recovery with haechi recover --from {{source}} --readmit',
  notListed: 'the machine {{node}} does not know {{sender}} as part of its cluster. Make the choice on {{node}}',
  busy: 'the machine {{node}} is already carrying out a choice, or is stopping',
  cannotWrite: 'the machine {{node}} cannot write to its disk',
  noResponse: 'the machine {{node}} did not respond. Run haechi recover to see the current state',
  kept: 'kept the history of {{kept}} (revision {{revision}}), and set aside that of {{others}} (revision {{revisions}})',
})
