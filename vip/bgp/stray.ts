/** Loads the nftables rules that forward packets of other nodes' TCP connections (see `stray-packets.ts`). */
import { writeFileSync } from 'node:fs'
import { about } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { causeOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { tableExists } from '../fence/exists.ts'
import type { Disk } from './disk.ts'
import { strayScript, strayTable, type StrayPlan } from './stray-packets.ts'

/** Applying this empty plan removes the forwarding rules from the kernel. */
const none: StrayPlan = { addresses: [], nodes: 1, next: { 4: undefined, 6: undefined } }

/** The rules are reloaded at this interval, in case `nft flush ruleset` or a firewall restart removed them. */
const renewMs = 30_000
/** Timeout for nft, which normally takes milliseconds. */
const limitMs = 10_000
/** A fixed PATH: npm puts node_modules/.bin first, which has an unrelated program named nft. */
const env = { PATH: '/usr/sbin:/sbin:/usr/bin:/bin', LANG: 'C' }

export class StrayPackets {
  #applied = ''
  #appliedMs = -Infinity
  #checkedLeftovers = false
  #queue: Promise<Reason> = Promise.resolve('')
  /** The newest plan, until its turn has come. */
  #waiting: StrayPlan | undefined
  readonly #disk: Disk
  readonly #mayRenew: () => Promise<boolean>

  /** `mayRenew` is checked before unchanged rules are reloaded: on a stalled disk, nft could hang. */
  constructor(disk: Disk, mayRenew = (): Promise<boolean> => Promise.resolve(true)) {
    this.#disk = disk
    this.#mayRenew = mayRenew
  }

  /** Loads the plan's nftables rules; unchanged ones only every `renewMs`. Resolves with an error, or empty. */
  apply(plan: StrayPlan): Promise<Reason> {
    const isQueued = this.#waiting !== undefined
    this.#waiting = plan
    if (isQueued) return this.#queue
    this.#queue = this.#queue.then(async (before) => {
      const script = strayScript(this.#waiting!)
      this.#waiting = undefined
      if (this.#applied === '' && script === strayScript(none)) {
        // Check once for tables that a crashed process left behind, for VIPs that no longer exist.
        const left = !this.#checkedLeftovers && (tableExists('ip', strayTable) || tableExists('ip6', strayTable))
        this.#checkedLeftovers = true
        return left ? nft(this.#disk, script) : ''
      }
      if (script === this.#applied && performance.now() - this.#appliedMs < renewMs) return before
      if (script === this.#applied && !(await this.#mayRenew())) return before
      try {
        writeFileSync('/proc/sys/net/ipv4/tcp_fwmark_accept', '1')
      } catch (error) {
        return nodeMessages.strayForwardingFailed({ reason: causeOf(error) })
      }
      const error = await nft(this.#disk, script)
      this.#appliedMs = performance.now()
      if (error === '') this.#applied = script
      return error === '' ? '' : nodeMessages.strayForwardingFailed({ reason: error })
    })
    return this.#queue
  }

  async stop(): Promise<void> {
    if (this.#applied !== '') await this.apply(none)
  }
}

async function nft(disk: Disk, script: string): Promise<Reason> {
  const programs = await disk.prepareProgram('nft', env).catch(causeOf)
  if (typeof programs === 'string' || !('spawn' in programs)) return programs
  const child = programs.spawn('nft', ['-f', '-'], { stdio: ['pipe', 'ignore', 'pipe'], env, timeout: limitMs })
  return await new Promise((resolve) => {
    let output = ''
    child.stderr.on('data', (data: Buffer) => (output += data.toString()))
    child.on('error', (error) =>
      resolve((error as NodeJS.ErrnoException).code === 'ENOENT' ? nodeMessages.nftMissing() : error.message),
    )
    child.on('close', (code) =>
      resolve(
        code === 0 ? '' : about('nft', output.trim().split('\n')[0] || nodeMessages.exitCode({ code: String(code) })),
      ),
    )
    child.stdin.on('error', () => undefined)
    child.stdin.end(script)
  })
}
