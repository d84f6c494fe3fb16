/** For tests: a fork in which `reverted` and a witness serve an older history than `intact` has. */
import type { ForkView } from '../../base/ipc/fork.ts'

export function sampleFork(reverted: string, intact: string): ForkView {
  const shared = { revision: 2, atEpochMs: 1_700_000_000_000, author: 'lee', comment: '' }
  const newer = { revision: 17, atEpochMs: 1_700_000_900_000, author: 'kim', comment: 'new servers' }
  const histories = [
    { members: [reverted, 'witness'], serving: true, revisions: [shared], obstacle: '' },
    { members: [intact], serving: false, revisions: [newer, shared], obstacle: '' },
  ]
  return { histories, unreachable: [], complete: true }
}
