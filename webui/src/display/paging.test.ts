import test from 'ava'
import { pageOf, type List, type Selection } from './paging.ts'

const list: List<string> = {
  rows: ['a', 'b', 'c!', 'd', 'e!!'],
  rowKey: (row) => row,
  searchText: (row) => row,
  severity: (row) => row.length - 1,
  pageSize: 3,
}
const all: Selection = { search: '', problemsOnly: false, page: 1 }

test('a list of several pages begins with its worst problems', (t) => {
  t.deepEqual(pageOf(list, all), { rows: ['e!!', 'c!', 'a'], page: 1, pages: 2, matches: 5, problems: 2 })
  t.like(pageOf(list, { ...all, page: 9 }), { rows: ['b', 'd'], page: 2 })
})

test('a list of one page and an ordered list keep their order', (t) => {
  t.deepEqual(pageOf({ ...list, pageSize: 5 }, all).rows, list.rows)
  t.deepEqual(pageOf({ ...list, keepOrder: true }, { ...all, problemsOnly: true }).rows, ['c!', 'e!!'])
})

test('the row that is being edited stays when it no longer matches or has a problem', (t) => {
  t.deepEqual(pageOf(list, { ...all, search: 'A', pinned: { key: 'd', severity: 0 } }).rows, ['a', 'd'])
  t.deepEqual(pageOf(list, { ...all, pinned: { key: 'd', severity: 1 } }).rows, ['e!!', 'c!', 'd'])
})
