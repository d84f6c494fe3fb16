/**
 * The lab of the image: a bridge, virtual machines on it, and this process as client and backend, all in a network of
 * its own (`alone.ts`). It ends with this process. Its files are in one directory; serial logs are copied out of it
 * when something fails.
 */
import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from '../lab/network.ts'
import { Machine, type MachineOptions, tapOf } from './machine.ts'
import { makeSeed } from './seed.ts'
import { addressOf, cardOfClient, hostNumbers, prefixLength } from './plan.ts'

export interface LabOptions {
  readonly image: string
  /** Holds the machines' files. The caller removes it. */
  readonly directory: string
  readonly isRealTime: boolean
  readonly log: (line: string) => void
}

/** What a machine is made with; the rest comes from the lab. */
export interface MachineWish extends Pick<
  MachineOptions,
  'moreCards' | 'medium' | 'uefi' | 'seed' | 'secureBoot' | 'vmxnet3' | 'guestAgent'
> {
  readonly name: keyof typeof hostNumbers
  /** `haechi.yaml`, as a value or as text; none: no seed. */
  readonly settings?: object | string
  /** The last byte of its MAC addresses. Default: that of its IP address. */
  readonly number?: number
  /** Default 1024. */
  readonly memoryMiB?: number
  readonly diskGiB?: number
  /** An empty disk instead of the lab's image. */
  readonly isBlank?: boolean
  /** Another image than the lab's. */
  readonly image?: string
}

/** The least that docs/install/appliance.md asks for. */
const usualMemoryMiB = 1024

export class ImageLab {
  readonly directory: string
  readonly log: (line: string) => void
  readonly #image: string
  readonly #isRealTime: boolean
  readonly #machines = new Map<string, Machine>()

  private constructor({ image, directory, isRealTime, log }: LabOptions) {
    this.#isRealTime = isRealTime
    this.#image = image
    this.log = log
    this.directory = directory
    mkdirSync(directory, { recursive: true })
  }

  /** Creates the network. @throws Error with the kernel's message */
  static async make(options: LabOptions): Promise<ImageLab> {
    const lab = new ImageLab(options)
    const lines = [
      'link set lo up',
      // No spanning tree: a port forwards as soon as it is up. No snooping: neighbour discovery reaches every port.
      'link add br0 type bridge stp_state 0 mcast_snooping 0',
      `link add ${cardOfClient} type veth peer name to-client`,
      'link set to-client master br0 up',
      `addr add ${addressOf('client')}/${prefixLength} dev ${cardOfClient}`,
      `addr add ${addressOf('backend')}/${prefixLength} dev ${cardOfClient}`,
      `link set ${cardOfClient} up`,
      'link set br0 up',
    ]
    const made = await runCommand(['ip', '-batch', '-'], { input: `${lines.join('\n')}\n` })
    if (made.code !== 0) throw new Error(`network of the lab: ${made.stderr.trim()}`)
    return lab
  }

  /** A machine, not switched on. One of that name that is there already is replaced, its disk too. */
  async machine(wish: MachineWish): Promise<Machine> {
    const { name, settings, memoryMiB = usualMemoryMiB, isBlank = false } = wish
    await this.#machines.get(name)?.cutPower()
    const { image = this.#image, moreCards = [] } = wish
    const taps = [name, ...moreCards.flatMap((cable, index) => (cable === 'bridge' ? [tapOf(name, index + 2)] : []))]
    for (const tap of taps) {
      const script = `ip link show ${tap} >/dev/null 2>&1 || ip tuntap add ${tap} mode tap; ip link set ${tap} master br0 up`
      const made = await runCommand(['sh', '-ec', script])
      if (made.code !== 0) throw new Error(`cable of ${tap}: ${made.stderr.trim()}`)
    }
    const seed = settings === undefined ? undefined : await makeSeed(this.directory, name, settings)
    const options: MachineOptions = {
      ...wish,
      number: wish.number ?? hostNumbers[name],
      image: isBlank ? undefined : image,
      moreCards,
      memoryMiB,
      isRealTime: this.#isRealTime,
      directory: this.directory,
      ...(seed === undefined ? {} : { seed }),
    }
    const machine = new Machine(options)
    await machine.wipe()
    this.#machines.set(name, machine)
    return machine
  }

  /** Pulls the cable of a machine, or plugs it in. */
  async setCable(name: string, up: boolean): Promise<void> {
    const done = await runCommand(['ip', 'link', 'set', name, up ? 'up' : 'down'])
    if (done.code !== 0) throw new Error(`cable of ${name}: ${done.stderr.trim()}`)
  }

  machines(): readonly Machine[] {
    return [...this.#machines.values()]
  }

  /** Copies the serial logs into a directory, in place of older ones, and gives their paths. */
  keepLogs(directory: string): string[] {
    rmSync(directory, { recursive: true, force: true })
    mkdirSync(directory, { recursive: true })
    return this.machines()
      .filter((machine) => existsSync(machine.logFile))
      .map((machine) => {
        const kept = join(directory, `${machine.name}.log`)
        copyFileSync(machine.logFile, kept)
        return kept
      })
  }
}
