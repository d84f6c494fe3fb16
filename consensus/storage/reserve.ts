/**
 * A preallocated file that takes the log's writes while the disk is full, so that a member can still start and vote
 * (safety rule 7). It is overwritten in place. Deleting it would free space that another writer takes, or that the file
 * system keeps for root.
 *
 *     head      the sequence of the database's state record that the writes follow u48 (0: unused), random salt u32
 *     write     CRC-32 u32, continued from the write before; length u32; operations
 *     operation key length u8, value length u32 (0: a deletion), key, value
 */
import { randomBytes } from 'node:crypto'
import { constants } from 'node:fs'
import { open, rename, rm, stat, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { ifPresent, syncDirectory } from './durable-file.ts'
import { decodeRun, decodeState, isEntryKey, stateKey } from './records.ts'
import type { Operation } from './store.ts'

export const reserveFile: string = 'reserve'
/** CURRENT's name while the reserve holds writes. An older release would else open the log without them. */
export const currentWhileFull: string = 'CURRENT.full'

const maxBytes: number = 8 * 1024 * 1024
const stepBytes: number = 64 * 1024
/** The share of the unused reserve that commands may fill after each start. The rest is for elections. */
const shareForCommands: number = 1 / 4
const headBytes: number = 10

interface ReserveContent {
  /** Sequences of the state record before and after the writes. */
  readonly after: number
  readonly last: number
  readonly operations: readonly Operation[]
  readonly end: number
  readonly crc: number
}

/** The bytes that this process can still write to the file system of `directory`. */
export async function freeBytes(directory: string): Promise<number> {
  const { blocks, bavail, bfree, bsize } = await statfs(directory)
  if (blocks === 0) return Infinity
  // ext4 counts up to 4,096 blocks as free that not even root can use.
  return Math.max(bavail, process.geteuid?.() === 0 ? bfree - 4096 : 0) * bsize
}

/** Creates the reserve, or a larger one, from a share of the free space. It must hold no writes. */
export async function allocateReserve(directory: string, shareOfDisk: number = 1 / 16): Promise<void> {
  const path = join(directory, reserveFile)
  const size = await sizeOf(directory)
  if (size >= maxBytes) return
  const wanted = Math.min(maxBytes, Math.floor(((await freeBytes(directory)) * shareOfDisk) / stepBytes) * stepBytes)
  if (wanted <= 2 * size) return
  await rm(`${path}.new`, { force: true })
  const zeros = Buffer.alloc(stepBytes)
  await writeFile(
    `${path}.new`,
    Array.from({ length: wanted / stepBytes }, () => zeros),
    { mode: 0o600, flag: 'wx' },
  )
  await rename(`${path}.new`, path)
}

export async function hasReserve(directory: string): Promise<boolean> {
  return (await sizeOf(directory)) > 0
}

/** The complete writes in the reserve; undefined if it has none. */
export async function readReserve(directory: string): Promise<ReserveContent | undefined> {
  await using file = await ifPresent(open(join(directory, reserveFile), 'r'))
  if (file === undefined) return undefined
  const { buffer: head } = await file.read(Buffer.alloc(headBytes), 0, headBytes, 0)
  const after = head.readUIntBE(0, 6)
  if (after === 0) return undefined
  const data = await file.readFile()
  const operations: Operation[] = []
  let [end, crc] = [headBytes, crc32(head)]
  while (end + 8 <= data.length) {
    const next = end + 8 + data.readUInt32BE(end + 4)
    if (next > data.length || crc32(data.subarray(end + 4, next), crc) !== data.readUInt32BE(end)) break
    crc = data.readUInt32BE(end)
    for (end += 8; end < next;) {
      const key = data.subarray(end + 5, end + 5 + data[end]!)
      const start = end + 5 + key.length
      end = start + data.readUInt32BE(end + 1)
      operations.push(end === start ? { type: 'del', key } : { type: 'put', key, value: data.subarray(start, end) })
    }
  }
  if (operations.length === 0) return undefined
  return { after, last: sequenceOf(operations) ?? after, operations, end, crc }
}

/** The sequence of the last state record in `operations`. */
export function sequenceOf(operations: readonly Operation[]): number | undefined {
  const state = operations.findLast(({ key }) => stateKey.equals(key))
  return state?.type === 'put' ? decodeState(state.value).sequence : undefined
}

/** Marks the reserve as unused, after the database has stored its writes. */
export function emptyReserve(directory: string): Promise<void> {
  return overwrite(directory, 0, Buffer.alloc(headBytes))
}

/** Gives CURRENT the name that says whether the reserve holds writes. */
export async function markReserveUse(directory: string, isUsed: boolean): Promise<void> {
  const [usual, full] = [join(directory, 'CURRENT'), join(directory, currentWhileFull)]
  await ifPresent((isUsed ? rename(usual, full) : rename(full, usual)).then(() => syncDirectory(directory)))
}

/** Returns a function that durably appends a write to `content`, or to the database at the sequence `after`. */
export async function reserveWriter(
  directory: string,
  after: number,
  content: ReserveContent | undefined,
): Promise<(operations: readonly Operation[]) => Promise<void>> {
  const size = await sizeOf(directory)
  const head = randomBytes(headBytes)
  head.writeUIntBE(after, 0, 6)
  let { end, crc } = content ?? { end: 0, crc: crc32(head) }
  const commandLimit = end + (size - end) * shareForCommands
  let isMarked = false
  return async (operations) => {
    const record = encodeWrite(operations, crc)
    const data = end === 0 ? Buffer.concat([head, record]) : record
    if (end + data.length > (operations.some(hasCommand) ? commandLimit : size)) throw new Error('the disk is full')
    await overwrite(directory, end, data).catch(async (error: NodeJS.ErrnoException) => {
      // A copy-on-write file system cannot overwrite without free space. There, only deleting the file helps.
      if (error.code === 'ENOSPC' && end === 0) await rm(join(directory, reserveFile))
      throw error
    })
    if (!isMarked) await markReserveUse(directory, true)
    isMarked = true
    end += data.length
    crc = record.readUInt32BE(0)
  }
}

function hasCommand(operation: Operation): boolean {
  if (operation.type === 'del' || !isEntryKey(operation.key)) return false
  return decodeRun(operation.key, operation.value).some(({ type }) => type === 'command')
}

function encodeWrite(operations: readonly Operation[], crc: number): Buffer {
  const parts = operations.flatMap((operation) => {
    const value = operation.type === 'put' ? operation.value : Buffer.alloc(0)
    const lengths = Buffer.of(operation.key.length, 0, 0, 0, 0)
    lengths.writeUInt32BE(value.length, 1)
    return [lengths, operation.key, value]
  })
  const record = Buffer.concat([Buffer.alloc(8), ...parts])
  record.writeUInt32BE(record.length - 8, 4)
  record.writeUInt32BE(crc32(record.subarray(4), crc), 0)
  return record
}

async function overwrite(directory: string, offset: number, data: Buffer): Promise<void> {
  await using file = await open(join(directory, reserveFile), constants.O_WRONLY | constants.O_NOFOLLOW)
  for (let done = 0; done < data.length;)
    done += (await file.write(data, done, data.length - done, offset + done)).bytesWritten
  await file.datasync()
}

async function sizeOf(directory: string): Promise<number> {
  return (await ifPresent(stat(join(directory, reserveFile))))?.size ?? 0
}
