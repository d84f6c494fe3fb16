/** A packet capture with tcpdump, bounded in time and size. It stays in memory, so it cannot fill the disk. */
import { systemMessages } from '../../../messages/en/system.ts'
import { MessageError } from '../../../messages/message.ts'
import {
  captureProtocols,
  checkedAddress,
  checkedChoice,
  checkedInterface,
  checkedNumber,
  checkedPort,
  invalid,
} from './arguments.ts'
import { programEnvironment } from './programs.ts'
import type { CaptureRequest, CaptureSummary } from './schemas.ts'
import { disk } from '../../base/disk/disk.ts'

export interface Capture {
  readonly value: CaptureSummary
  readonly file: Buffer
}

const maxCaptureBytes = 16 * 1024 * 1024
/** The kernel holds packets back for up to a second, and tcpdump does not read those when it stops. */
const flushMs = 1200
const startMs = 20_000

function argumentsOf({ interface: name = 'any', address, port, protocol, ...request }: CaptureRequest): string[] {
  if (port !== undefined && ![undefined, 'tcp', 'udp'].includes(protocol))
    invalid(systemMessages.portWithoutTransport())
  const filter = [
    protocol === undefined ? [] : checkedChoice('protocol', protocol, captureProtocols),
    address === undefined ? [] : `host ${checkedAddress('address', address)}`,
    port === undefined ? [] : `port ${checkedPort(port)}`,
  ].flat()
  return [
    ['-n', '-p', '-w', '-', '-i', checkedInterface(name)],
    `-c${checkedNumber('packets', request.packets)}`,
    `-s${checkedNumber('snapLength', request.snapLength)}`,
    process.getuid?.() === 0 ? ['-Z', 'nobody'] : [],
    ['--', filter.join(' and ')],
  ].flat()
}

/** Cuts a little-endian pcap-savefile(5) after its last complete packet. */
function wholePackets(file: Buffer): { readonly file: Buffer; readonly packets: number } {
  let end = 24
  let packets = 0
  for (; end + 16 <= file.length; packets++) {
    const next = end + 16 + file.readUInt32LE(end + 8)
    if (next > file.length) break
    end = next
  }
  return { file: file.subarray(0, end), packets }
}

/** Rejects if a value is invalid, or tcpdump cannot capture. */
export async function capture(request: CaptureRequest): Promise<Capture> {
  const { spawn } = await disk.prepareProgram('tcpdump', programEnvironment)
  return new Promise((resolve, reject) => {
    const durationMs = checkedNumber('seconds', request.seconds) * 1000 + flushMs
    const child = spawn('tcpdump', argumentsOf(request), { env: programEnvironment, stdio: ['ignore', 'pipe', 'pipe'] })
    const deadline = setTimeout(() => child.kill('SIGKILL'), startMs + durationMs)
    let timer: NodeJS.Timeout | undefined
    const pieces: Buffer[] = []
    let bytes = 0
    let errors = ''
    child.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.code === 'ENOENT' ? new MessageError(systemMessages.notInstalled({ program: 'tcpdump' })) : error),
    )
    child.stdout.on('data', (piece: Buffer) => {
      if (bytes > maxCaptureBytes) return
      pieces.push(piece)
      bytes += piece.length
      if (bytes > maxCaptureBytes) child.kill()
    })
    child.stderr.setEncoding('utf8').on('data', (piece: string) => {
      errors = (errors + piece).slice(-2000)
      if (errors.includes('listening on')) timer ??= setTimeout(() => child.kill(), durationMs)
    })
    child.on('close', () => {
      clearTimeout(deadline)
      clearTimeout(timer)
      if (bytes === 0) return reject(new MessageError(systemMessages.captureFailed({ cause: errors.trim() })))
      const { file, packets } = wholePackets(Buffer.concat(pieces, Math.min(bytes, maxCaptureBytes)))
      const dropped = Number(/(\d+) packets? dropped by kernel/.exec(errors)?.[1] ?? 0)
      resolve({ value: { packets, dropped, truncated: bytes > maxCaptureBytes }, file })
    })
  })
}
