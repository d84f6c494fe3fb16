/**
 * The internals of `node:net` that connections use directly, as Node's own sockets do: the handle, and writes without a
 * request object, a queue and a tick each. If a Node version lacks them, `native` is false and the slower socket
 * functions are used.
 */

/** One endpoint of a connection, as the handle reports it. */
export interface End {
  address?: string
  port?: number
}

/** Node's handle of a TCP connection. Functions return 0 or the negative number of an error. */
export interface Handle {
  /** Added by Haechi: the owner of a handle that has no socket. */
  connection: HandleOwner | undefined
  readonly fd: number
  onread: (this: Handle) => void
  useUserBuffer(buffer: Buffer): void
  readStart(): number
  readStop(): number
  writeBuffer(request: Request, data: Buffer): number
  shutdown(request: Request): number
  close(closed: (this: Handle) => void): void
  /** Do not call during a half-close: it fails, and the handle can then never be closed. */
  reset(closed: (this: Handle) => void): number
  getpeername(end: End): number
  getsockname(end: End): number
}

export interface Writer {
  /** The kernel has taken the rest of a pending write. @param status 0, or a negative error number */
  written(status: number): void
}

export interface HandleOwner extends Writer {
  /** @param result number of bytes in the buffer, or the negative number of an error */
  received(result: number): void
  /** The half-close is done. */
  ended(): void
  /** The descriptor is closed. */
  closed(): void
}

/** A write or a half-close that the kernel has not done at once. */
interface Request {
  owner: Writer | HandleOwner
  buffer: Buffer
  oncomplete: (this: Request, status: number) => void
}

interface Parts {
  readonly WriteWrap: new () => Request
  readonly ShutdownWrap: new () => Request
  /** Additional results of the last call on a handle. */
  readonly streamBaseState: Int32Array
  readonly kReadBytesOrError: number
  readonly kLastWriteWasAsync: number
}

const parts = findParts()

function findParts(): Parts | undefined {
  try {
    const found = (process as unknown as { binding(name: string): Partial<Parts> }).binding('stream_wrap')
    const whole =
      typeof found.WriteWrap === 'function' &&
      typeof found.ShutdownWrap === 'function' &&
      found.streamBaseState instanceof Int32Array &&
      typeof found.kReadBytesOrError === 'number' &&
      typeof found.kLastWriteWasAsync === 'number'
    return whole ? (found as Parts) : undefined
  } catch {
    return undefined
  }
}

/** Whether this version of Node has these parts; nothing else here may be used without them. */
export const native = parts !== undefined

const {
  WriteWrap,
  ShutdownWrap,
  streamBaseState: state,
  kReadBytesOrError: readResult,
  kLastWriteWasAsync: wasAsync,
} = parts ?? ({} as Parts)

/** The request object for the next write. The handle keeps it only if the write does not complete at once. */
let spare: Request | undefined

/** @returns 0: the kernel has taken all; 1: not yet, `written` will be called; else the negative number of an error */
export function writeTo(handle: Handle, data: Buffer, writer: Writer): number {
  const request = (spare ??= new WriteWrap())
  const error = handle.writeBuffer(request, data)
  if (error !== 0) return error
  if (state[wasAsync] === 0) return 0
  spare = undefined
  request.owner = writer
  // Keeps the buffer alive until it is written.
  request.buffer = data
  request.oncomplete = onWritten
  return 1
}

/** Half-closes; everything is written. @returns 0: `ended` will be called; else the negative number of an error */
export function shutdown(handle: Handle, owner: HandleOwner): number {
  const request = new ShutdownWrap()
  request.owner = owner
  request.oncomplete = onEnded
  return handle.shutdown(request)
}

// The read callback, shared by all handles.

export function onRead(this: Handle): void {
  this.connection?.received(state[readResult]!)
}
export function onClosed(this: Handle): void {
  this.connection?.closed()
}
function onWritten(this: Request, status: number): void {
  this.owner.written(status)
}
function onEnded(this: Request): void {
  ;(this.owner as HandleOwner).ended()
}
