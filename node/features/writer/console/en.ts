/** English texts of single-active pools. */
export const en = {
  title: 'Active member',
  note: 'All nodes send traffic to this member only. There is no automatic failback.',
  state: {
    active: '{{member}} has been active since {{time}}',
    switching: 'Switching: waiting for connections to close',
    down: 'No member is up',
    'no-quorum': 'No quorum: this node refuses the pool’s traffic',
  },
  switchTo: 'Switch to {{member}}',
  replaced: '{{member}} is a replaced primary, and gets no traffic. Make it a replica, or switch to it.',
  replacedWarning: 'This server may lack all writes since it was replaced. Its successor then counts as replaced.',
  warning:
    'All connections of this pool are reset, and their open transactions fail. Haechi does not promote replicas.',
}

declare global {
  interface FeatureWords {
    writer: typeof en
  }
}
