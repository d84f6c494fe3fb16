import test from 'ava'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { testContext } from '../testing/context.ts'
import { UncoveredClientsService } from './service.ts'

test('the finding ends 15 minutes after the last refusal, or with its listener', (t) => {
  const context = testContext()
  let minutes = 0
  const service = new UncoveredClientsService(context, () => minutes * 60_000)
  const refuse = (listener: string): void =>
    context.channels.get('uncovered-clients').onMessage!(0, { listener, authority: 'ca', subject: 'a', issuer: 'b' })
  const listeners = (): string[] => service.troubles().map(({ object }) => object)
  for (const name of ['once', 'twice', 'removed']) refuse(name)
  minutes = 14
  refuse('twice')
  service.configure({ listeners: [{ name: 'once' }, { name: 'twice' }] } as unknown as EffectiveDocument)
  t.deepEqual(listeners(), ['once', 'twice'])
  minutes = 15
  t.deepEqual(listeners(), ['twice'])
})
