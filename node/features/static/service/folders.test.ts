import { renameSync } from 'node:fs'
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { testContext } from '../../../services/testing/context.ts'
import { writeSite } from '../testing/site.ts'
import { hidingMount } from './folders.ts'
import { StaticService } from './service.ts'

test('a folder is reported when it has failed two checks in a row, and until it is back', async (t) => {
  const directory = writeSite(t)
  const service = new StaticService(testContext())
  const listeners = [
    { name: 'web', address: '127.0.0.1', port: 80, routes: [{ name: 'files', static: { directory } }] },
  ]
  service.configure(validateDocument({ haechi: 1, listeners }).document)
  const check = async () => (await service.checkFolders(), service.report().unreadableFolders)
  t.is(await check(), undefined)
  renameSync(directory, `${directory}.old`)
  t.is(await check(), undefined)
  t.like(await check(), [{ listener: 'web', detail: `there is no directory ${directory}` }])
  renameSync(`${directory}.old`, directory)
  t.is(await check(), undefined)
})

test('the mounts of ProtectHome and PrivateTmp are named as the cause', (t) => {
  const mounts = [
    '90 60 8:1 / / ro,relatime - ext4 /dev/sda1 rw',
    '91 90 0:25 /systemd/inaccessible/dir /home ro,nosuid - tmpfs tmpfs rw',
    '92 90 8:1 /tmp/systemd-private-1f-haechi.service-Ab/tmp /tmp rw - ext4 /dev/sda1 rw',
    '',
  ].join('\n')
  const causes = ['/home/web/site', '/tmp', '/homepage', '/srv/www'].map((path) => hidingMount(path, mounts))
  t.deepEqual(causes, ['/home', '/tmp', undefined, undefined])
})
