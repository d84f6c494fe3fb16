/** Dynamic quorum. Loaded with the components that show it, not with the first load. */
export const quorumEn = {
  forked: 'The history of the cluster has forked. Choose the one to keep.',
  forkedText:
    'The machines have committed different changes, probably because some were reverted to a snapshot. There is no redundancy until you choose.',
  history: 'History of {{nodes}}',
  historyServing: 'History of {{nodes}} (serving now)',
  historyUnknown: 'History unknown: {{nodes}}',
  revisionsUnknown: 'Its revisions are unknown.',
  revisionBy: 'Revision {{revision}} by {{author}}',
  keep: 'Keep this history',
  keepTitle: 'Keep the history of {{node}}?',
  keepRisk: 'Every change that is only on {{nodes}} is lost, including users, tokens and certificates.',
  keepText: 'These machines restart and rejoin. Their old log stays in the data directory as log.forked-TIME.',
  keepOutage: 'The VIPs move, and are down for some seconds.',
  anchored: 'Node {{anchor}} is the anchor node: it keeps serving if another voter fails.',
  anchoredText:
    'If {{anchor}} fails, there is no automatic failover: the others need it back, or an override by an administrator. The normal quorum returns as soon as the missing voter is back.',
  passive: 'This cluster is passive',
  passiveText:
    'It stores a restored configuration, but takes no VIPs, serves no traffic and sends no alarms or backups.',
  activate: 'Activate',
  activateTitle: 'Activate this cluster?',
  activateText:
    'It takes over the VIPs, alarms, backups and certificate renewals of the original cluster. Shut down the original first.',
  activateAnyway: 'Force the activation',
  alone: 'The anchor node {{anchor}} serves without a majority. The configuration is frozen.',
  aloneText:
    'Bring another voter back. Do not restart {{anchor}}: it would not serve until a majority is back. If it is lost, the others need an override by an administrator.',
  onlyNode: '{{node}} is the only node, and serves without its witness. The configuration is frozen.',
  onlyNodeText: 'Bring the witness back. If it is lost for good, run haechi recover.',
  blocked: 'The anchor node {{anchor}} is unreachable, and no leader is elected without it.',
  blockedText:
    'It may still be serving. Start or reconnect {{anchor}}. If that is not possible, power it off and override it.',
  waiting: 'Node {{node}} has no quorum and holds no active-passive VIP.',
  waitingText: 'Start the other voters. If they are powered off and cannot start yet, this node can serve alone.',
  recoverText: 'The running voters have not elected a leader. If this lasts, run haechi recover on any node.',
  serving: 'Node {{node}} serves alone by an override: revision {{revision}}, read-only.',
  lastEnded: 'The last override ended: {{reason}}',
  serve: 'Serve alone',
  serveTitle: 'Serve from {{node}} without a quorum?',
  serveRisk: 'If other nodes serve where this one cannot see them, two nodes hold the VIPs.',
  serveText:
    'Confirm only if all unreachable nodes are powered off. This node probes for the VIPs, then serves revision {{revision}} read-only, which may be older than theirs. The override is recorded in the audit log.',
  serveEnds: 'The override ends when a quorum is back, another machine responds on a VIP, or this node restarts.',
  end: 'Stop serving alone',
  endTitle: 'Stop serving alone?',
  endText: 'Node {{node}} releases the VIPs. Clients are not served until a quorum is back.',
  override: 'Override…',
  overrideTitle: 'Elect a leader without {{anchor}}?',
  overrideRisk:
    'Confirm only if {{anchor}} is powered off. If it is only disconnected, it still serves, and two nodes will hold the VIPs.',
  overrideText:
    'A majority of the voters must be running. No confirmed change is lost, and {{anchor}} can rejoin with its data later. The override is recorded in the audit log.',
  overrideAction: 'It is powered off: override',
  track: 'Tracked addresses',
  trackHint:
    'The VIPs leave a node that does not reach an address that another node reaches. Gateways are always tracked.',
  forwardingProbes: 'Gateway forwarding probes',
  forwardingProbesHint:
    'Each node sends packets to itself through its gateways. Turn this off if a firewall logs them as a LAND attack. Forwarding is then not checked.',
  setting: 'Dynamic quorum',
  settingHint:
    'With one voter down, the leader keeps serving if another fails. If the leader itself then fails, a manual override is required.',
} as const
