/** Explains why the node of a package or an appliance does not respond, from the files in its data directory. */
import { accessSync, constants, existsSync } from 'node:fs'
import { join } from 'node:path'
import { readPlainFile } from '../../../consensus/storage/durable-file.ts'
import { printable } from './terminal.ts'

export interface Absence {
  readonly message: string
  readonly hint: string
}

/** Whether this user may not use the node's socket, or may not even look for it. */
export function isDenied(directory: string): boolean {
  try {
    accessSync(join(directory, 'api.sock'), constants.W_OK)
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES'
  }
}

/** Why no node runs in the data directory of the service `haechi`. */
export function absenceOf(directory: string, isAppliance: boolean): Absence {
  if (existsSync(join(directory, 'identity.json')))
    return {
      message: 'the node of this machine is stopped or still starting',
      hint: 'Start it: systemctl start haechi. Its log: journalctl -u haechi',
    }
  const reason = joinStatus(directory)
  const message = `this machine belongs to no cluster yet${reason === '' ? '' : `. ${printable(reason)}`}`
  if (isAppliance) return { message, hint: 'Create or join one in the menu on its screen.' }
  const step =
    reason === ''
      ? 'Write /etc/haechi/haechi.yaml (example: /usr/share/doc/haechi/haechi.yaml)'
      : 'Check /etc/haechi/haechi.yaml'
  return { message, hint: `${step}, then: systemctl start haechi-join` }
}

function joinStatus(directory: string): string {
  try {
    return readPlainFile(join(directory, 'join-status')).trim()
  } catch {
    return ''
  }
}
