import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { makeOva } from './convert.ts'
import { run } from './programs.ts'

skipIf(test, whyNoPrograms('qemu-img'))('an OVA has the descriptor, then the disk, and no manifest', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'haechi-ova-'))
  t.teardown(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'disk'), randomBytes(2 ** 20))
  await makeOva(join(folder, 'disk'), join(folder, 'a.ova'), '1.0.0', 0)
  t.is(await run('tar', ['-xvf', 'a.ova'], { cwd: folder }), 'a.ovf\na-disk1.vmdk\n')
  t.regex(await run('qemu-img', ['compare', '-f', 'raw', 'disk', 'a-disk1.vmdk'], { cwd: folder }), /are identical/)
})
