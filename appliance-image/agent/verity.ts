/** Checks a bundle or a slot against its dm-verity hash tree, in user space. */
import { applianceMessages } from '../../messages/en/appliance.ts'
import type { Run } from './program.ts'
import { Refusal } from './refusal.ts'

export interface HashTree {
  /** The file or device with the data, and the tree after it. */
  readonly path: string
  readonly rootHash: string
  /** Where the tree begins, in bytes. */
  readonly hashOffset: number
}

const limitMs = 9 * 60_000

/** Reads every block. Rejects with a `Refusal` if the check did not finish, which says nothing about the data. */
export async function matchesHashTree(
  run: Run,
  { path, rootHash, hashOffset }: HashTree,
  layout: readonly string[] = [],
): Promise<boolean> {
  const args = ['verify', path, path, rootHash, `--hash-offset=${hashOffset}`, ...layout]
  const { code, errors } = await run('/usr/sbin/veritysetup', args, { limitMs })
  if (code < 0) throw new Refusal('failed', applianceMessages.notVerified({ cause: errors.trim() || 'SIGKILL' }))
  return code === 0
}
