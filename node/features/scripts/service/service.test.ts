/** The script service on a stalled disk. */
import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import { stallDisk } from '../../../base/disk/testing/stall.ts'
import type { ServiceContext } from '../../../services/context.ts'
import { ScriptService } from './service.ts'

test('the first script waits for a stalled disk, and no other document does', async (t) => {
  const channels = { get: () => ({ publish: () => undefined }) } as unknown as ServiceContext['channels']
  const service = new ScriptService({ channels, log: () => undefined })
  const document = { scripts: [{ name: 'a', source: 'export function onRequest() {}' }] }
  const endStall = stallDisk(import.meta.filename)
  await service.probeFiles({})
  const probed = service.probeFiles(document)
  t.is(await Promise.race([probed, turn('waiting')]), 'waiting')
  endStall()
  await probed
  service.configure(document)
  t.teardown(stallDisk(import.meta.filename))
  await service.probeFiles(document)
})
