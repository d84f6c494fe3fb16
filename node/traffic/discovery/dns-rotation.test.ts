/** Which sequences of responses count as a rotating subset, and what is kept. */
import test from 'ava'
import type { Endpoint } from '../../state/discovery.ts'
import { Rotation } from './dns-rotation.ts'

/** One digit for each host. */
const listOf = (hosts: string): Endpoint[] =>
  Array.from(hosts, (host) => ({ address: `10.0.0.${host}`, port: 0, priority: 0, weight: 0, target: '' }))
const hostsOf = (endpoints: readonly Endpoint[]): string => endpoints.map(({ address }) => address.at(-1)).join('')

/** The lists after each response of a cache, which repeats itself when it is asked again. */
async function cached(responses: string, rotation = new Rotation(undefined), dead = ''): Promise<string> {
  const isDead = (endpoint: Endpoint) => dead.includes(hostsOf([endpoint]))
  const lists: string[] = []
  for (const response of responses.split(' ').map(listOf))
    lists.push(hostsOf(await rotation.apply(response, async () => response, isDead)))
  return lists.join(' ')
}
const rotating = () => new Rotation({ endpoints: listOf('1234'), error: '', isRotating: true })

test('a server that rotates with every query loses no address', async (t) => {
  const responses = ['123', '234', '134', '124']
  let queries = 0
  const ask = async () => listOf(responses[queries++ % 4]!)
  const rotation = new Rotation(undefined)
  const lists: string[] = []
  for (let turn = 0; turn < 50; turn++) lists.push(hostsOf(await rotation.apply(await ask(), ask, () => false)))
  t.deepEqual(lists, ['123', ...Array.from({ length: 49 }, () => '1234')])
  t.is(queries, 52)
})

test('behind a cache, a rotation is recognized at the fourth response, also if the cache repeats each once', async (t) => {
  t.is(await cached('12 34 13 24 12 12 23'), '12 34 13 1234 1234 1234 1234')
  t.is(await cached('12 12 34 34 13 13 24'), '12 12 34 34 13 13 1234')
})

for (const [event, responses] of Object.entries({
  'a move': '1 1 2 2',
  'failovers and rollbacks': '1 2 1 2 1 2 1',
  'two caches of which one is behind': '12 34 12 34 12 34',
  'a rolling deployment': '123 234 345 456 567',
  'a rolling deployment that reuses an address': '12 23 13 13 13',
  'an instance that fails now and then': '123 12 123 13 123 23 123',
  'deployments with pauses between them': '12 23 23 23 13 13 13 12 12 12 23',
})) {
  test(`${event}: only the listed addresses are used`, async (t) => t.is(await cached(responses), responses))
}

test('a name that changes with every lookup is asked again only at its first change', async (t) => {
  const rotation = new Rotation(undefined)
  let repeats = 0
  for (const response of '12 34 56 78'.split(' ').map(listOf)) {
    const askAgain = async () => (++repeats, response)
    await rotation.apply(response, askAgain, () => false)
  }
  t.is(repeats, 4)
})

test('a new leader keeps the records of a rotating name, until chance no longer explains their absence', async (t) => {
  const rotation = rotating()
  t.is(await cached('123 '.repeat(10).trim(), rotation), `${'1234 '.repeat(9)}123`)
  t.false(rotation.isRotating)
})

test('an omitted address that fails goes at once, and a listed one stays', async (t) => {
  t.is(await cached('12', rotating(), '24'), '123')
})
