/** Reads what the child keeps in memory of its data directory. */
import { loadIdentity, type Identity } from '../../consensus/identity/identity.ts'
import { holdFiles } from '../../consensus/storage/held-files.ts'
import { setDataDirectory } from '../base/disk/disk.ts'
import { atStartup } from '../base/disk/startup.ts'

export function openDataDirectory(directory: string): Identity {
  setDataDirectory(directory)
  const identity = atStartup(() => loadIdentity(directory))
  holdFiles(directory, ['ca.pem', 'ca.key', 'node.pem', 'node.key'])
  return identity
}
