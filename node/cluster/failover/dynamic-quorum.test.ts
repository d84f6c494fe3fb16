import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { anchorDelayMs, wantsDynamicQuorum } from './dynamic-quorum.ts'

const emptyDocument: ConfigurationDocument = { haechi: 1, vips: [], pools: [], listeners: [] }
const withSetting = (dynamicQuorum: boolean): ConfigurationDocument => ({
  ...emptyDocument,
  failover: { preempt: false, preemptDelay: '30s', dynamicQuorum },
})
const atLevel = (commandLevel: number) => ({ versions: { protocol: { min: 1, max: 1 }, commandLevel, product: '' } })

test('dynamic quorum is on by default from level 5, and undecided below it', (t) => {
  t.true(wantsDynamicQuorum(emptyDocument, 5))
  t.true(wantsDynamicQuorum(withSetting(true), 5))
  t.false(wantsDynamicQuorum(withSetting(false), 5))
  t.is(wantsDynamicQuorum(emptyDocument, 4), undefined)
})

test('a downgraded member switches dynamic quorum off; one that has not connected yet does not', (t) => {
  t.is(anchorDelayMs(true, [atLevel(5), { versions: null }]), 10_000)
  t.is(anchorDelayMs(true, [atLevel(5), atLevel(4)]), undefined)
  t.is(anchorDelayMs(false, [atLevel(5), atLevel(5)]), undefined)
})
