/** A keepalived.conf as VIPs, listeners and pools, alone or added to the import of a proxy's file. Pure. */
import type { Message } from '../../../messages/message.ts'
import { Draft, duration, plainName } from '../draft/draft.ts'
import { noFiles, type Files } from '../draft/files.ts'
import { Block, skipArguments } from './block.ts'
import { parseKeepalived, type Statement } from './lines.ts'
import { readVirtualServers, type IdleTimeouts } from './servers.ts'
import { readVrrp } from './vrrp.ts'

export interface KeepalivedOptions {
  /** The node that replaces the machine of this file; also the id for `@id` lines. Default: from the file. */
  readonly node?: string | undefined
  /** The import of a proxy's file, to add to. One draft keeps the names of both files unique. */
  readonly draft?: Draft
  /** How notes name this file when it is not the only one. */
  readonly file?: string
}

/** @returns the draft, or why the text cannot be read */
export function importKeepalived(
  text: string,
  files: Files = noFiles,
  options: KeepalivedOptions = {},
): Draft | Message {
  const { draft = new Draft(), node, file } = options
  const notesBefore = draft.notes.length
  const parsed = parseKeepalived(text, draft, files, file, node)
  if ('code' in parsed) return parsed
  const top = new Block(draft, parsed.statements)
  const globals = new Block(
    draft,
    top.blocks(['global_defs'], 0).flatMap(({ children }) => children),
  )
  const routerId = globals.last(['router_id'])?.args[0]
  const name = plainName(parsed.id ?? routerId ?? '') || undefined
  readVrrp(draft, top, { name, defaultInterface: globals.last(['default_interface'])?.args[0] })
  readVirtualServers(draft, top, timeoutsOf(draft, globals.last(['lvs_timeouts'], Infinity)))
  globals.finish()
  top.finish()
  const notes = draft.notes.splice(notesBefore)
  draft.notes.push(...notes.sort((a, b) => (a.file ?? '').localeCompare(b.file ?? '') || a.line - b.line))
  listenOnVips(draft)
  return draft
}

function timeoutsOf(draft: Draft, statement: Statement | undefined): IdleTimeouts {
  const timeouts: { tcp?: string; udp?: string } = {}
  const args = statement?.args ?? []
  for (let at = 0; at < args.length; at += 2) {
    const [protocol, seconds = ''] = args.slice(at, at + 2)
    const isKnown =
      (protocol === 'tcp' || protocol === 'udp') && /^[1-9]\d*$/.test(seconds) && Number(seconds) <= 86_400
    if (isKnown) timeouts[protocol] = duration(Number(seconds) * 1000)
    else skipArguments(draft, statement!, args.slice(at, at + 2))
  }
  return timeouts
}

/** A listener that is bound to the address of a VIP uses that VIP. */
function listenOnVips(draft: Draft): void {
  const names = new Map(draft.vips.map((vip) => [vip['address'], vip['name']]))
  for (const [at, { address, ...listener }] of draft.listeners.entries()) {
    if (names.has(address)) draft.listeners[at] = { ...listener, vip: names.get(address) }
  }
}
