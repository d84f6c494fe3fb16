/** English texts of SNAT pools. */
export const en = {
  title: 'SNAT pool',
  note: 'Connections to members come from these addresses.',
  selection: 'Address selection',
  selectionHint: 'Automatic: per client if the pool has persistence or a source hash.',
  selections: { auto: 'Automatic', client: 'Per client', 'round-robin': 'Round robin' },
  addresses: 'Source addresses',
  addressesHint: 'VIPs in the listener’s group, or addresses of each node. Empty: the node’s address.',
}

declare global {
  interface FeatureWords {
    snat: typeof en
  }
}
