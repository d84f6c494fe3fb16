/** Which copy a source uses, and what its failures say. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import test from 'ava'
import { textOf } from '../../../../messages/message.ts'
import { missingLists } from '../../../changes/missing-lists.ts'
import { validateDocument } from '../../../config/validate.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { planRecords } from '../../../operations/backup/records.ts'
import { copyKeyOf, originOf, withListCopies } from '../../../state/list-copies.ts'
import { emptyRecords } from '../../../state/records.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { ListService } from './service.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const documentOf = (name: string, url: string) =>
  validateDocument({
    haechi: 1,
    accessLists: [{ name }],
    listSources: [{ accessList: name, urls: [url] }],
    listeners: [
      {
        name: 'web',
        address: '127.0.0.1',
        port: 80,
        deny: [name],
        routes: [{ name: 'all', respond: { status: 200 } }],
      },
    ],
  }).document

function copyFor({ listSources: [source] }, network: string, more: object = {}) {
  return { key: copyKeyOf(source), value: JSON.stringify({ origin: originOf(source), items: [network], ...more }) }
}

function stateOf(document, ...copies: object[]) {
  const tables = emptyRecords()
  tables.lists.write(copies, 1)
  return { active: revisionOf(document), document, records: (table) => tables[table], certificate: () => undefined }
}

test('bug: a restore brings its copy although a list of that name has other URLs', (t) => {
  const [saved, held] = ['saved', 'held'].map((host) => documentOf('bad', `https://${host}.test/`))
  for (const more of [{}, { removedEpochMs: 1 }]) {
    const state = stateOf(held, copyFor(held, '192.0.2.0/24', more))
    const { records } = planRecords({ lists: [copyFor(saved, '198.51.100.0/24')] }, state, undefined, 0)
    state.records('lists').write(records.lists ?? [], 2)
    t.deepEqual(withListCopies(revisionOf(saved), state).expanded.accessLists[0].prefixes, ['198.51.100.0/24'])
  }
})

test('bug: new URLs cannot empty a deny list that still has the copy of its former name', (t) => {
  const copy = copyFor(documentOf('old', 'https://a.test/'), '192.0.2.0/24', { removedEpochMs: 1 })
  const state = stateOf(documentOf('new', 'https://a.test/'), copy)
  t.deepEqual(missingLists(revisionOf(state.document), state), [])
  t.like(missingLists(revisionOf(documentOf('new', 'https://b.test/')), state), [{ field: '/listSources/0' }])
})

test('bug: an older date fails only a different list, and the failure shows no path or query', async (t) => {
  const headers = { 'last-modified': new Date(1e12).toUTCString() }
  const server = createServer((_request, response) => response.writeHead(200, headers).end('192.0.2.0/24'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const origin = `http://127.0.0.1:${server.address().port}`
  const document = documentOf('bad', `${origin}/hunter2/list?key=hunter2`)
  const failureWith = async (network: string): Promise<string> => {
    const state = stateOf(document, copyFor(document, network, { versions: [1.5e12] }))
    const service = new ListService({
      cluster: { isLeader: () => true, state: () => state },
      services: { get: () => ({ budgets: new Budgets() }) },
      log: () => {},
    })
    service.stateChanged()
    const { contact } = service.dependencies()[0]
    await until('the download', () => (contact.lastSuccessEpochMs ?? contact.lastFailure) !== undefined)
    return textOf(contact.lastFailure?.cause ?? '')
  }
  t.is(await failureWith('192.0.2.0/24'), '')
  t.is(await failureWith('198.51.100.0/24'), `${origin} (urls[0]): the list is older than the copy in use`)
})
