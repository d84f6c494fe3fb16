import test from 'ava'
import { Reports } from './reports.ts'

test('a node that starts late asks for the members that it has missed, and gets them', async (t) => {
  const members = Array.from({ length: 2000 }, (_, at) => ({ pool: 'web', member: `m${at}` }))
  const ownReport = (id, rows) => () => ({ id, startedEpochMs: 1, vips: [], listeners: [], members: rows })
  let deliver
  const early = new Reports({ nodeId: 'a', ownReport: ownReport('a', members), broadcast: (data) => deliver?.(data) })
  const late = new Reports({
    nodeId: 'b',
    ownReport: ownReport('b', []),
    broadcast: (data) => early.receive('b', data),
  })
  const nextReport = () =>
    new Promise((resolve) => (deliver = (data) => late.receive('a', data) && resolve(late.others()[0])))
  early.publish()
  await new Promise((resolve) => (deliver = resolve)) // The first message is lost.
  t.true((await nextReport()).incomplete)
  late.publish()
  const next = nextReport()
  early.publish()
  const report = await next
  const names = (rows) =>
    rows
      .map(({ member }) => member)
      .sort()
      .join()
  t.is(report.incomplete, undefined)
  t.is(names(report.members), names(members))
})
