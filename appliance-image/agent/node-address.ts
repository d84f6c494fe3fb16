/** Moves this machine's node or witness to another address, from the machine's console. It keeps all of its data. */
import { type AddressChange, planAddresses, storeAddresses } from '../../consensus/identity/addresses.ts'
import type { Run } from './program.ts'
import { Refusal } from './refusal.ts'

/** Rejects with a `Refusal`. */
export async function moveNode(change: AddressChange, directory: string, run: Run): Promise<void> {
  // Loaded when needed: both import the database.
  const { loadIdentity } = await import('../../consensus/identity/identity.ts')
  const { readMembersFile } = await import('../../consensus/recovery/damage.ts')
  const before = loadIdentity(directory)
  const plan = planAddresses(before, readMembersFile(directory) ?? before.membership, change)
  if (!plan.ok) throw new Refusal('invalid-request', plan.reason)
  const { address, apiAddress, peerAddresses = {} } = plan.identity
  const systemctl = async (...args: string[]): Promise<void> => {
    const { code, errors } = await run('/usr/bin/systemctl', [...args, 'haechi.service'])
    if (code !== 0) throw new Refusal('failed', `The node could not be restarted: ${errors.trim()}.`)
  }
  try {
    await systemctl('stop')
    // Read again, because a node that repairs its log writes this file too.
    await storeAddresses(directory, { ...loadIdentity(directory), address, apiAddress, peerAddresses })
  } finally {
    await systemctl('--no-block', 'start')
  }
}
