/** On a full disk, a release keeps its log's writes in the reserve. The current code must find them there. Needs root. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { skipIf, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { checkOut, currentCheckout, previousRelease, unavailableReason, type Checkout } from './checkout.ts'
import { Machine, until } from './machine.ts'

const diskBytes: number = 32 * 1024 * 1024

/** Declares the test of one release. */
export function testReserve(version: string): void {
  skipIf(test.serial, whyNoRoot() || (unavailableReason(version) ?? ''))(
    `changes in the reserve of ${version} survive an upgrade${version === previousRelease ? ' and a downgrade' : ''} on a full disk`,
    (t) => opensReserve(t, version),
  )
}

async function opensReserve(t: ExecutionContext, version: string): Promise<void> {
  t.timeout(600_000)
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-reserve-'))
  t.teardown(() => rmSync(scratch, { recursive: true, force: true }))
  const release = checkOut(version, join(scratch, 'release'), 'released')
  const node = new Machine(scratch, 'n1', 'node')
  mkdirSync(node.directory)
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes},mode=700`, 'haechi-test', node.directory])
  t.teardown(async () => {
    await node.stop()
    execFileSync('umount', ['-l', node.directory])
    if (!t.passed) t.log(node.log)
  })
  const filler = join(node.directory, 'filler')
  // The name is spelled out, because it is part of the released format.
  const isInReserve = (): boolean => existsSync(join(node.directory, 'log/CURRENT.full'))
  const readConfig = (): Promise<ConfigView> => node.call('GET', '/config?consistency=linearizable')

  /** Stores a change, and restarts the node with `next`, which must have it. */
  async function changeAndRestart(name: string, next: Checkout, isDiskFull: boolean): Promise<void> {
    await node.call('PUT', `/access-lists/${name}`, { name, prefixes: ['198.51.100.0/24'] }, true)
    const { revision, hash } = await readConfig()
    await node.stop()
    if (isDiskFull) t.throws(() => writeFileSync(filler, Buffer.alloc(diskBytes), { flag: 'a' }), { code: 'ENOSPC' })
    else rmSync(filler, { force: true })
    await node.start(next)
    t.like(await readConfig(), { revision, hash }, name)
    await until(`the reserve to be ${isDiskFull ? 'used' : 'empty'} after ${name}`, () => isInReserve() === isDiskFull)
  }

  await node.create(release)
  await changeAndRestart('in-database', release, true)
  await changeAndRestart('by-release', currentCheckout, true)
  await changeAndRestart('by-current-code', version === previousRelease ? release : currentCheckout, true)
  await changeAndRestart('before-space-is-freed', currentCheckout, false)
  await changeAndRestart('in-database-again', currentCheckout, false)
}
