/**
 * Runs the real agent for tests, on a Unix socket in a temporary directory. The machine is simulated: `rauc` accepts
 * files that begin with `release VERSION`, and a reboot calls a function.
 */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import type { Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import { auditMarkerOf } from '../../../node/operations/updates/agent-sync.ts'
import type { UpdateRecord } from '../../../node/operations/updates/agent.ts'
import { slotBytes } from '../../boot/layout.ts'
import { blockBytes, lastPage } from '../../boot/slot.ts'
import type { FoundSeed } from '../../first-boot/volumes.ts'
import { passGate } from '../../health/gate.ts'
import { agentRoutes } from '../agent.ts'
import { ClusterLink } from '../cluster-link.ts'
import type { Run } from '../program.ts'
import { leave, markGood, signedManifest, stay } from '../rauc.ts'
import { readRecord, recordAtStart, writeRecord } from '../record.ts'
import { createAgentServer } from '../server.ts'
import { MachineSettings } from '../settings.ts'
import { SigningKey } from '../signing-key.ts'
import { Updates } from '../updates.ts'

/** A bundle that the fake `rauc` accepts. */
export const releaseOf = (version: string): Buffer => Buffer.from(`release ${version}\n${'x'.repeat(100_000)}`)

export class TestAgent {
  readonly data: string
  readonly socket: string
  readonly consoleSocket: string
  version: string
  /** How long network settings are on trial; read by `start`. */
  trialMs = 1500
  /** Programs that were run, with their arguments. */
  readonly ran: string[] = []
  readonly log: string[] = []
  /** The version in each slot. */
  slots = { A: '0.1.0', B: '' }
  booted: 'A' | 'B' = 'A'
  /** The slots that are marked bad. */
  readonly disabled = new Set<'A' | 'B'>()
  /** The other slot does not match its hash tree. */
  isSlotDamaged = false
  /** RAUC has just started and knows nothing yet. */
  isRaucStarting = false
  /** The version that never becomes healthy. */
  unfit = ''
  /** If set, `rauc install` fails with this message. */
  installFails = ''
  /** RAUC fails to select the other slot for the next boot. */
  markFails = false
  /** Hooks that run during `rauc status` and `rauc install`. */
  looks: (() => Promise<void>) | undefined
  installs: (() => Promise<void>) | undefined
  /** Called after GRUB has selected the new release, but before the agent has recorded it. */
  activates: (() => Promise<void>) | undefined
  /** systemd does not restart the machine. */
  staysUp = false
  /** The seed on an attached volume. */
  seed: FoundSeed | undefined
  /** Called on a reboot request. It must call `boot`. */
  restarts: (() => void) | undefined
  #boots = 1
  #servers: Server[] = []
  #next: 'A' | 'B' = 'A'
  #updates!: Updates

  constructor(version = '0.1.0', directory = mkdtempSync(join(tmpdir(), 'haechi-agent-'))) {
    this.data = directory
    this.version = version
    this.slots.A = version
    mkdirSync(join(directory, 'appliance'), { recursive: true })
    this.socket = join(directory, 'agent.sock')
    this.consoleSocket = join(directory, 'console.sock')
  }

  get directory(): string {
    return join(this.data, 'appliance')
  }

  get bootId(): string {
    return `boot-${this.#boots}`
  }

  /** A sparse file with the last page of the slot's release. */
  #deviceOf(slot: 'A' | 'B'): string {
    const version = this.slots[slot]
    const path = join(this.data, `slot-${version}`)
    if (version === '' || existsSync(path) || !existsSync(this.data)) return path
    writeFileSync(path, '')
    truncateSync(path, slotBytes - blockBytes)
    appendFileSync(path, lastPage('0'.repeat(64), version))
    return path
  }

  readonly run: Run = async (command, args, options = {}) => {
    this.ran.push([command, ...args].join(' '))
    const well = (output = '') => ({ code: 0, output, errors: '' })
    if (command.endsWith('/systemctl')) {
      if (args.includes('reboot') && this.staysUp) return { code: 1, output: '', errors: 'no answer' }
      if (args.includes('reboot')) this.restarts?.()
      return well('active\n')
    }
    if (command.endsWith('/veritysetup') && this.isSlotDamaged) return { code: 2, output: '', errors: '' }
    if (!command.endsWith('/rauc')) return well()
    const [verb = '', second = ''] = args
    const other = this.booted === 'A' ? 'B' : 'A'
    if (verb === 'status' && second === 'mark-active') {
      if (this.markFails && args[2] === 'other') return { code: 1, output: '', errors: 'no answer' }
      this.#next = args[2] === 'other' ? other : this.booted
    }
    if (verb === 'status' && second === 'mark-bad') this.disabled.add(other)
    if (verb === 'status' && second.startsWith('--output')) {
      await this.looks?.()
      const slot = (name: 'A' | 'B') => ({
        bootname: name,
        device: this.#deviceOf(name),
        boot_status: this.disabled.has(name) ? 'bad' : 'good',
        state: name === this.booted ? 'booted' : 'inactive',
        slot_status: { bundle: this.slots[name] === '' ? {} : { version: this.slots[name] } },
      })
      if (this.isRaucStarting) return well('{"booted":null,"slots":null}')
      return well(
        JSON.stringify({ booted: this.booted, slots: [{ 'rootfs.0': slot('A') }, { 'rootfs.1': slot('B') }] }),
      )
    }
    if (verb !== 'info' && verb !== 'install') return well()
    const version = /^release (\S+)\n/.exec(readFileSync(args.at(-1)!, 'latin1').slice(0, 100))?.[1]
    if (version === undefined)
      return {
        code: 1,
        output: '',
        errors: 'rauc-Message: Reading bundle\nsignature verification failed: Verify error: self-signed certificate',
      }
    if (verb === 'info') return well(`Version: '${version}'`)
    this.disabled.add(other)
    options.line?.('  0% Installing')
    await this.installs?.()
    options.line?.(' 40% Verifying signature done.')
    if (this.installFails !== '') {
      options.line?.(`LastError: ${this.installFails}`)
      return { code: 1, output: '', errors: 'Installing failed' }
    }
    this.slots[other] = version
    this.disabled.delete(other)
    this.#next = other
    await this.activates?.()
    options.line?.('100% Installing done.')
    return well()
  }

  async start(): Promise<void> {
    const { data, run, bootId } = this
    const release = { version: this.version, built: '', revision: '' }
    const now = Date.now
    const log = (text: string): void => void this.log.push(text)
    this.#updates = new Updates({
      directory: this.directory,
      refusalFile: join(data, 'refusal'),
      release,
      bootId,
      run,
      now,
      verify: async (path) => (await signedManifest(run, path, '')).version,
      condition: async () => null,
    })
    const settings = new MachineSettings({
      file: join(this.directory, 'settings.json'),
      trialFile: join(data, 'trial'),
      apply: async () => ({ cards: [], problems: [] }),
      trialMs: this.trialMs,
      log,
    })
    // Any certificate can stand for the image's.
    const signingKey = new SigningKey(this.directory, rootCertificates[0]!)
    const cluster = new ClusterLink(this.directory, auditMarkerOf(this.socket))
    for (const [path, isConsole] of [
      [this.socket, false],
      [this.consoleSocket, true],
    ] as const) {
      rmSync(path, { force: true })
      const server = createAgentServer(
        agentRoutes(
          {
            data,
            dataLostFile: join(data, 'data-lost'),
            bootPartition: join(data, 'boot'),
            release,
            bootId,
            run,
            updates: this.#updates,
            settings,
            signingKey,
            cluster,
            find: async () => this.seed,
            now,
            log,
          },
          isConsole,
        ),
        isConsole,
        log,
      )
      await new Promise<void>((resolve) => server.listen(path, resolve))
      this.#servers.push(server)
    }
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.#servers.splice(0).map(
        (server) =>
          new Promise((resolve) => {
            server.close(resolve)
            server.closeAllConnections()
          }),
      ),
    )
  }

  /** Reboots into the slot that GRUB would choose, and runs the health gate. */
  async boot(): Promise<UpdateRecord | undefined> {
    await this.stop()
    // GRUB boots the other slot after three tries.
    let tries = 0
    for (;;) {
      this.#boots++
      const tried = this.#next
      this.booted = tried
      this.version = this.slots[tried]
      let clockMs = 0
      const running = { slot: this.booted, version: this.version, bootId: this.bootId }
      const result = await passGate({
        ...running,
        isDataLost: false,
        otherVersion: '',
        bootMemory: undefined,
        remember: async () => '',
        record: await recordAtStart(this.directory, running),
        limitMs: 60_000,
        obstacle: async () => (this.version === this.unfit ? 'the node does not answer' : ''),
        write: (record) => writeRecord(this.directory, record).then(() => ''),
        markGood: () => markGood(this.run),
        stay: () => stay(this.run),
        leave: () => leave(this.run),
        restart: async () => undefined,
        now: Date.now,
        clock: () => clockMs,
        sleep: async (ms) => (clockMs += ms),
        log: (text) => this.log.push(text),
        warn: (text) => this.log.push(text),
      })
      if (result !== 'unfit') break
      if (++tries === 3 && this.#next === tried) this.#next = tried === 'A' ? 'B' : 'A'
    }
    await this.start()
    return readRecord(this.directory)
  }

  async remove(): Promise<void> {
    await this.stop()
    rmSync(this.data, { recursive: true, force: true })
  }
}
