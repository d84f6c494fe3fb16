import test from 'ava'
import type { Survey } from '../../../consensus/recovery/inventory.ts'
import type { MemberReport } from '../../../consensus/recovery/rescue-server.ts'
import { adviseRecovery, adviseWithoutLoss } from './advice.ts'

type State = (Partial<MemberReport> & { readonly stopped?: true; readonly older?: true }) | undefined

/** The advice on `a`, beside the node `b` and the witness `w`. An undefined member does not respond. */
function advise(states: readonly State[], source: string): string {
  const members = states.map((state, at) => ({
    peer: { id: 'abw'[at], role: at === 2 ? 'witness' : 'node' },
    voter: true,
    state: state === undefined ? 'unreachable' : state.stopped ? 'stopped' : state.older ? 'older-version' : 'running',
    report: state?.older
      ? undefined
      : state && { generation: 0, damage: '', hasAuthorityKey: at < 2, leader: '', ...state },
  }))
  const survey = { self: members[0], members, generation: 0, isRemoved: false } as unknown as Survey
  const copy = source === '' ? undefined : { name: source, revision: 4, origin: '', unreadable: 0 }
  const { situation, next } = adviseWithoutLoss(survey) ?? adviseRecovery(survey, copy, [])
  return next === null ? situation : `${next.on}: ${next.argv.join(' ')} [${next.stop.join()}]`
}

const off = undefined
const led = { leader: 'a' }
const keyless = { hasAuthorityKey: false }
const blocked = { quorum: { state: 'blocked', anchor: 'b' } } as const
const damaged = (state: string): State => ({ damage: 'x', repair: { state, source: 'w' } }) as State

const cases: readonly (readonly [string, readonly State[], string, string])[] = [
  ['all members follow a leader', [led, led, led], 'a', 'healthy'],
  ['the members follow two leaders', [led, { leader: 'b' }, led], 'a', 'repairing'],
  ['one member has no leader', [led, {}, led], 'a', 'repairing'],
  ['a member reports a fork', [led, { isForked: true }, led], 'a', 'b: recover --inspect []'],
  [
    'an unlisted machine has another history',
    [{ ...led, unlistedForks: [{ id: 'c', host: '192.0.2.3' }] }, led, led],
    'a',
    'a: recover --inspect [c]',
  ],
  [
    'a replaced machine has another history',
    [{ ...led, unlistedForks: [{ id: 'b', host: '192.0.2.3' }] }, led, led],
    'a',
    'a: recover --inspect [192.0.2.3]',
  ],
  [
    'only the history that does not list this node has a leader',
    [{ unlistedForks: [{ id: 'b' }] }, { leader: 'b' }],
    'a',
    'b: recover --inspect [a]',
  ],
  [
    'this node has forked from a leader that does not list it',
    [{ isForked: true }, { leader: 'b', isForked: false }],
    'a',
    'b: recover --inspect [a]',
  ],
  ['one of three is off', [led, off, led], 'a', 'b: start []'],
  ['this node would complete a majority', [{ stopped: true }, off, {}], 'a', 'a: start []'],
  ['the anchor node is off', [blocked, off, blocked], 'a', 'a: quorum override b [b]'],
  ['a pair repairs itself', [{}, damaged('repairing')], 'a', 'repairing'],
  ['the majority is off', [{}, off, off], 'a', 'a: recover --from a --readmit [a,b]'],
  ['a repair needs consent', [damaged('needs-consent'), damaged('needs-consent'), {}], 'w', 'a: recover --from w []'],
  [
    'a damaged log is newer than the whole one',
    [damaged('needs-consent'), damaged('needs-consent'), {}],
    'b',
    'b: recover --from b --readmit [a,b]',
  ],
  ['only a member that is off may have a copy', [damaged('waiting'), off], '', 'b: start []'],
  ['no member has a copy', [damaged('no-copy'), damaged('no-copy')], '', 'nothing-left'],
  [
    'a leader was reverted to before this node joined',
    [{ commitIndex: 9 }, { leader: 'b', lastIndex: 5 }],
    'a',
    'a: recover --inspect [b]',
  ],
  ['only an older release has a whole log', [damaged('waiting'), { older: true }], 'a', 'b: recover [a,b]'],
  ['no node has ca.key', [keyless, keyless, {}], 'a', 'keys-lost'],
]

for (const [situation, states, source, expected] of cases)
  test(`when ${situation}, the advice is "${expected}"`, (t) => void t.is(advise(states, source), expected))

test('the advice for a missing leader names a slow disk, and not the network', (t) => {
  const members = ['a', 'b'].map((id) => ({
    peer: { id, role: 'node' },
    voter: true,
    state: 'running',
    report: { generation: 0, damage: '', hasAuthorityKey: true, leader: '', slowWriteMs: id === 'b' ? 700 : undefined },
  }))
  const survey = { self: members[0], members, generation: 0, isRemoved: false } as unknown as Survey
  t.regex(adviseWithoutLoss(survey)!.summary, /The disk is slow on b, which delays the election\. Wait\.$/)
})
