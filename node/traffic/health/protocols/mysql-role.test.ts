/** The role of a read-only MySQL 9 server, by what the check's user may read. */
import test from 'ava'
import { serverError } from './channel.ts'
import { queryRole } from './mysql-role.ts'

const roleWith = (runningChannels: string | undefined) =>
  queryRole(async (text) => {
    if (!text.includes('performance_schema')) return text.includes('read_only') ? [['1']] : []
    if (runningChannels === undefined) throw serverError('1142 SELECT command denied')
    return [[runningChannels]]
  })

test('bug: replication that the user may not see is reported as not checked', async (t) => {
  t.deepEqual(await Promise.all([undefined, '0', '1'].map(roleWith)), [
    'unchecked-replica',
    'stopped-replica',
    'replica',
  ])
})
