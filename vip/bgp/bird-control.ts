/** A client of BIRD's control socket. It runs one command at a time. */
import { Socket } from 'node:net'
import { endianness } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { libc } from '../../libc/libc.ts'
import { setStallTimeout, type Threads } from '../../libc/scheduler.ts'
import type { Disk } from './disk.ts'

/** The control socket normally replies within milliseconds. After this time, BIRD is considered hung. */
export const replyTimeoutMs: number = 3000
/** Time for a new BIRD process to open its control socket. */
const startMs = 5000
const retryMs = 20
/** From <sys/socket.h>: AF_UNIX, and SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC. */
const unixFamily = 1
const streamType = 0x1 | 0x800 | 0x80000

/** Connects on the thread pool, because connect(2) looks up the path and updates its access time. */
async function connect(path: string): Promise<Socket | undefined> {
  const address = Buffer.from(`\0\0${path}`)
  address[`writeUInt16${endianness()}`](unixFamily)
  const fd = libc.socket(unixFamily, streamType, 0)
  if (fd < 0) return undefined
  const result = await new Promise((resolve) => {
    libc.connect.async(fd, address, address.length, (_error: unknown, code: number) => resolve(code))
  })
  if (result === 0) return new Socket({ fd, readable: true, writable: true })
  libc.close(fd)
  return undefined
}

export class Control {
  readonly #socket: Socket
  readonly #bird: Threads
  #text = ''
  #answered: ((text: string) => void) | undefined

  private constructor(socket: Socket, bird: Threads) {
    this.#bird = bird
    this.#socket = socket
    socket.setEncoding('utf8')
    socket.on('data', (text: string) => this.#data(text))
    socket.on('error', () => socket.destroy())
  }

  /** Retries until connected; undefined if `wanted` turns false first. @throws Error on timeout. */
  static async open(disk: Disk, path: string, bird: Threads, wanted: () => boolean): Promise<Control | undefined> {
    const timeout = Promise.withResolvers<'timeout'>()
    const timer = setStallTimeout(bird, startMs, () => timeout.resolve('timeout'))
    try {
      while (wanted()) {
        const attempt = disk.run(path, () => connect(path))
        const socket = await Promise.race([timeout.promise, attempt])
        if (socket === undefined) await sleep(retryMs)
        else if (socket !== 'timeout' && wanted()) {
          clearTimeout(timer)
          const control = new Control(socket, bird)
          await control.#answer()
          return control
        } else {
          attempt.then((unused) => unused?.destroy()).catch(() => undefined)
          if (wanted()) throw new Error('it does not answer on its control socket')
        }
      }
      return undefined
    } finally {
      clearTimeout(timer)
    }
  }

  /** Sends a command and resolves with the reply. @throws Error on timeout. */
  async run(command: string): Promise<string> {
    this.#socket.write(`${command}\n`)
    return await this.#answer()
  }

  close(): void {
    this.#socket.destroy()
  }

  #answer(): Promise<string> {
    return new Promise((resolve, reject) => {
      const timer = setStallTimeout(this.#bird, replyTimeoutMs, () =>
        reject(new Error('no answer on its control socket')),
      )
      const gone = (): void => reject(new Error('its control socket was closed'))
      this.#socket.once('close', gone)
      this.#answered = (text) => {
        clearTimeout(timer)
        this.#socket.off('close', gone)
        resolve(text)
      }
      this.#data('')
    })
  }

  /** Collects BIRD's output until a reply is complete. A reply's last line has a space after its four-digit code. */
  #data(text: string): void {
    this.#text += text
    const end = /^\d{4} .*\n/m.exec(this.#text)
    if (end === null || this.#answered === undefined) return
    const answered = this.#answered
    this.#answered = undefined
    const answer = this.#text.slice(0, end.index + end[0].length)
    this.#text = this.#text.slice(answer.length)
    answered(answer)
  }
}
