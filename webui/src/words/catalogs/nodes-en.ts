/** Failover, consensus and process figures. Loaded with the Nodes page, not with the first load. */
export const nodesEn = {
  takeover: {
    title: 'What would break if the holder failed now?',
    group: 'VIP group',
    all: 'All VIPs',
    ungrouped: 'VIPs without a group',
    holder: 'Holder',
    standby: 'Standby',
    outcome: 'Problems after a failover',
    nothing: 'None',
    noStandby: 'No node would take over',
  },
  title: 'Consensus',
  leader: 'Leader',
  noLeader: 'None known',
  term: 'Raft term',
  quorum: 'Quorum',
  hasQuorum: 'Yes',
  noQuorum: 'No',
  lease: 'VIP lease remaining',
  processes: 'control, proxy',
}
