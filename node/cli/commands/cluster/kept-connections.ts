/** Warns when a command restarts or removes a node that keeps connections since a pause. */
import type { ClusterOverview } from '../../../api/contract/types.ts'
import { keptConnections } from '../../../observe/takeover/kept-connections.ts'
import { printable, type Terminal } from '../../core/terminal.ts'

export function warnOfKeptConnections(terminal: Terminal, { vips }: Pick<ClusterOverview, 'vips'>, id: string): void {
  for (const { warning } of keptConnections(vips, (node) => node === id))
    terminal.err(`Warning: ${printable(warning.text)}\n`)
}
