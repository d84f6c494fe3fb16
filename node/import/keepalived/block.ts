/**
 * The statements of one block of keepalived.conf. A reader takes what it translates; `finish` reports all the others,
 * and every argument that was not asked for, so nothing is lost without a note. Pure.
 */
import type { Message } from '../../../messages/message.ts'
import { keepalivedMessages } from '../../../messages/en/keepalived.ts'
import type { Draft, NoteKind } from '../draft/draft.ts'
import type { Statement } from './lines.ts'

type Reviewed = readonly [keywords: string, kind: NoteKind, why: Message]

/** Keywords that are never translated, as regular expressions. keepalived gives each one meaning in every block. */
const reviewed: readonly Reviewed[] = [
  [
    'authentication|version|vrrp_version|native_ipv6|(mcast|unicast)_(src|dst)_ip' +
      '|unicast_(peer|ttl|fault_no_peer)' +
      '|track_src_ip|(vrrp_)?(check_unicast_src|skip_check_adv_addr|lower_prio_no_advert|higher_prio_send_advert)' +
      '|(vrrp_)?down_timer_adverts|old_unicast_checksum|vrrp_mcast_group[46]|vrrp_startup_delay|log_unknown_vrids' +
      '|virtual_router_id|vmac_xmit_base|kernel_rx_buf_size|vrrp_rx_bufs_\\w+|global_tracking' +
      '|lvs_sync_daemon(_interface)?',
    'needless',
    keepalivedMessages.noVrrp(),
  ],
  ['(vrrp_)?garp_\\w+|vrrp_gna_interval|vrrp_min_garp', 'needless', keepalivedMessages.announcesItself()],
  [
    'script_user|enable_script_security|max_auto_priority|min_auto_priority_delay|(\\w+_)?process_names?|umask|debug' +
      '|(vrrp|checker|bfd)_(priority|no_swap|cpu_affinity|rt_priority|rlimit_rt?time)' +
      '|\\w+_rcv_bufs(_force)?|use_pid_dir' +
      '|child_wait_time|instance|lvs_id|lvs_flush(_on_?stop)?|linkbeat_\\w+|dynamic_interfaces' +
      '|include_check|random_seed' +
      '|reload_\\w+|vmac_(addr_)?prefix|promote_secondaries|accept|(checker_)?log_all_failures|snmp_name' +
      '|nftables\\w*|vrrp_ip(tables|sets)',
    'needless',
    keepalivedMessages.processSettings(),
  ],
  [
    'warmup|ha_suspend|omega|fast_recovery|nat_mask|ip_family|(sh|mh)-fallback|hashed|regex_stack' +
      '|inhibit_on_failure|sorry_server_inhibit',
    'needless',
    keepalivedMessages.notNeeded(),
  ],
  ['strict_mode|vrrp_strict|no_accept', 'differs', keepalivedMessages.acceptsPackets()],
  ['alpha', 'differs', keepalivedMessages.initialState()],
  ['http_protocol', 'differs', keepalivedMessages.httpVersion()],
  ['lthreshold', 'differs', keepalivedMessages.lowerThreshold()],
  [
    'notification_email\\w*|smtp_\\w+|no_email_faults|no_checker_emails|(vrrp_|lvs_)?notify\\w*' +
      '|quorum_(up|down)|rs_init_notifies',
    'skipped',
    keepalivedMessages.noNotifyScripts(),
  ],
  ['enable_(snmp\\w*|traps|dbus)|snmp_socket|dbus_\\w+', 'skipped', keepalivedMessages.noSnmp()],
  [
    '(vrrp_)?track_(script|process|file|bfd|interface|group)|vrrp_script|bfd_instance|sync_group_tracking_weight',
    'skipped',
    keepalivedMessages.noTracking(),
  ],
  ['(virtual|static)_(routes|rules)|static_ipaddress', 'skipped', keepalivedMessages.noRoutes()],
]
const lookup = reviewed.map(([keywords, kind, why]) => ({ pattern: new RegExp(`^(?:${keywords})$`), kind, why }))

export class Block {
  readonly #draft: Draft
  readonly #left: Set<Statement>

  constructor(draft: Draft, statements: readonly Statement[]) {
    this.#draft = draft
    this.#left = new Set(statements)
  }

  /**
   * Every statement with one of these names. The caller is responsible for their children and first `arity` arguments.
   */
  blocks(names: readonly string[], arity: number): Statement[] {
    const found = [...this.#left].filter(({ name }) => names.includes(name))
    for (const statement of found) {
      this.#left.delete(statement)
      if (statement.args.length > arity) skipArguments(this.#draft, statement, statement.args.slice(arity))
    }
    return found
  }

  /** A statement without a block. Of several, the last one counts. */
  last(names: readonly string[], arity = 1): Statement | undefined {
    const found = this.blocks(names, arity)
    for (const { children } of found) new Block(this.#draft, children).finish()
    for (const earlier of found.slice(0, -1)) {
      this.#draft.note('needless', earlier, keepalivedMessages.overridden())
    }
    return found.at(-1)
  }

  /** The number of a statement, within bounds; another value is reported. */
  number(names: readonly string[], minimum: number, maximum: number): number | undefined {
    return numberOf(this.#draft, this.last(names), minimum, maximum)
  }

  /** The same for seconds, which may have a fraction. Returns milliseconds. */
  milliseconds(names: readonly string[], minimum: number, maximum: number): number | undefined {
    const seconds = numberOf(this.#draft, this.last(names), minimum, maximum, /^\d*\.?\d+$/)
    return seconds === undefined ? undefined : seconds * 1000
  }

  finish(): void {
    for (const statement of this.#left) {
      const known = lookup.find(({ pattern }) => pattern.test(statement.name))
      this.#draft.note(known?.kind ?? 'skipped', statement, known?.why ?? keepalivedMessages.unsupported())
    }
    this.#left.clear()
  }
}

export function skipArguments(draft: Draft, statement: Statement, args: readonly string[]): void {
  draft.note(
    'skipped',
    statement,
    keepalivedMessages.notTranslated({ text: JSON.stringify(args.join(' ').slice(0, 80)) }),
  )
}

/** The first argument as a number. One out of bounds becomes the nearest bound, with a note. */
export function numberOf(
  draft: Draft,
  statement: Statement | undefined,
  minimum: number,
  maximum: number,
  form = /^\d+$/,
): number | undefined {
  if (statement === undefined) return undefined
  const [text = ''] = statement.args
  if (!form.test(text)) return void draft.note('skipped', statement, keepalivedMessages.expectedNumber())
  const value = Math.min(maximum, Math.max(minimum, Number(text)))
  if (value !== Number(text)) draft.note('differs', statement, keepalivedMessages.outOfRange({ value }))
  return value
}
