import test from 'ava'
import { WorkerChannels } from '../../../traffic/proxy/runtime/channels.ts'
import { wafEngineDefaults } from '../values.ts'
import { WorkerState } from './worker-state.ts'

function setUp() {
  const channels = new WorkerChannels()
  const worker = WorkerState.of({ channels })
  const publish = (...names: string[]): void =>
    channels.setState('waf', {
      ...wafEngineDefaults,
      ruleSets: new Map(names.map((name) => [name, { engines: [], phase: 'starting' }])),
    })
  const outcomes: unknown[] = []
  const inspection = {
    client: '192.0.2.1',
    frame: Buffer.alloc(1),
    policy: '{}',
    timeoutMs: 1000,
    isBackground: false,
    finish: (outcome: unknown) => void outcomes.push(outcome),
  }
  return { worker, publish, inspection, outcomes }
}

test('a worker keeps no queue for a removed rule set, and fails its waiting requests', (t) => {
  const { worker, publish, inspection, outcomes } = setUp()
  for (let version = 0; version < 100; version++) {
    publish(`rules-${version}`)
    worker.connect(`rules-${version}`)
  }
  t.is(worker.submit('rules-99', inspection), undefined)
  t.is(worker.queueCount, 1)
  publish()
  t.is(worker.queueCount, 0)
  t.deepEqual(outcomes, ['unavailable'])
})

test('a filter that is older than its rule set is served once the rule set is published', (t) => {
  const { worker, publish, inspection, outcomes } = setUp()
  worker.connect('late')
  publish('other')
  t.is(worker.submit('late', inspection), 'unavailable')
  publish('other', 'late')
  t.is(worker.submit('late', inspection), undefined)
  worker.cancel('late', inspection)
  publish()
  t.deepEqual(outcomes, [])
})
