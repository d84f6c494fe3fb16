/** The thread that computes password hashes, one after the other. `hasher.ts` starts it. */
import { setPriority } from 'node:os'
import { parentPort } from 'node:worker_threads'
import type Koffi from 'koffi'
import { withKoffi } from '../../../../libc/libc.ts'
import { apr1 } from './apr1.ts'

export interface HashJob {
  /** Without NUL bytes. */
  readonly password: Uint8Array
  /** A hash, whose method, cost and salt are used. */
  readonly setting: string
}

/** `CRYPT_MAX_PASSPHRASE_SIZE`, which includes the NUL. */
const maxPasswordBytes = 512
/** Larger than `struct crypt_data` of both libxcrypt and glibc. */
const workspace = Buffer.alloc(256 * 1024)
const crypt = withKoffi((koffi) => loadLibcrypt(koffi).func('crypt_r', 'str', ['void *', 'str', 'void *']))

// On Linux this applies to the calling thread only: proxy threads go first.
try {
  setPriority(5)
} catch {
  // The priority is lower already.
}

/** Built without its obsolete functions, as on RHEL 9, libxcrypt has another name. */
function loadLibcrypt(koffi: typeof Koffi): ReturnType<typeof Koffi.load> {
  try {
    return koffi.load('libcrypt.so.2')
  } catch {
    return koffi.load('libcrypt.so.1')
  }
}

/** Undefined: libcrypt does not know the method. */
function hashOf({ password, setting }: HashJob): string | undefined {
  if (password.length >= maxPasswordBytes) return ''
  if (setting.startsWith('$apr1$')) return apr1(password, setting)
  const hash = crypt(Buffer.concat([password], password.length + 1), setting, workspace) as string | null
  return hash === null || hash.startsWith('*') ? undefined : hash
}

parentPort!.on('message', (job: HashJob) => parentPort!.postMessage(hashOf(job)))
