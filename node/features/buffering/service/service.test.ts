/** The finding for uploads that the disk has not taken. */
import test from 'ava'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { testContext } from '../../../services/testing/context.ts'
import { Result, type BufferingState } from '../filter/channel.ts'
import { BufferingService } from './service.ts'

function start() {
  const context = testContext()
  let state: BufferingState | undefined
  context.channels.get = () => ({ publish: (next: BufferingState) => (state = next) }) as never
  const service = new BufferingService(context)
  service.configure({} as EffectiveDocument)
  const findingsAfter = (result: keyof typeof Result | undefined, seconds = 1): string => {
    if (result !== undefined) state!.counters[Result[result]]!++
    for (let second = 0; second < seconds; second++) service.everySecond()
    return service
      .troubles()
      .map(({ condition, detail }) => `${condition}: ${detail}`)
      .join()
  }
  return findingsAfter
}

test('a full or failing disk raises a finding, which ends a minute after the last refused upload', (t) => {
  const findingsAfter = start()
  t.regex(findingsAfter('disk-full'), /^uploads-refused: .*request-bodies has too little free space/)
  t.regex(findingsAfter('disk-failed', 59), /^uploads-refused: .*request-bodies cannot be written/)
  t.is(findingsAfter(undefined, 2), '')
})

test('an upload that is stored, or too large for its limit, raises no finding', (t) => {
  const findingsAfter = start()
  t.deepEqual([findingsAfter('spooled'), findingsAfter('oversized')], ['', ''])
})
