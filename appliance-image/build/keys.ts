/**
 * The key that signs updates and checksums, and its certificate, which every machine keeps to check them with.
 * `keys` makes one for development; a release is built with a folder of its own in HAECHI_IMAGE_KEYS.
 */
import { existsSync } from 'node:fs'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { keyFolder } from './places.ts'
import { BuildFailure, run } from './programs.ts'

export const keyFile = join(keyFolder, 'signing.key')
export const certificateFile = join(keyFolder, 'signing.crt')

/** Makes a key for development. Refuses to replace one: machines that trust the old one would take no more updates. */
export async function makeKeys(): Promise<void> {
  if (existsSync(keyFile))
    throw new BuildFailure(
      `There is a key already: ${keyFile}. Machines built with it take updates from it alone; delete it only when there are none.`,
    )
  await mkdir(keyFolder, { recursive: true, mode: 0o700 })
  await run('openssl', [
    'req',
    '-x509',
    '-newkey',
    'rsa:3072',
    '-nodes',
    '-keyout',
    keyFile,
    '-out',
    certificateFile,
    '-days',
    '10950',
    '-sha256',
    '-subj',
    '/O=Haechi/CN=Haechi development updates',
    '-addext',
    'basicConstraints=critical,CA:FALSE',
    '-addext',
    'keyUsage=critical,digitalSignature',
  ])
}

/** The certificate (PEM), made for development when there is none. */
export async function signingCertificate(): Promise<string> {
  if (!existsSync(keyFile)) {
    await makeKeys()
    process.stderr.write(`  Made a key for development: ${keyFile}\n`)
  }
  return readFile(certificateFile, 'utf8')
}

/** Writes `FILE.sig`, to be checked with `openssl dgst -sha256 -verify`. */
export async function sign(file: string): Promise<void> {
  await run('openssl', ['dgst', '-sha256', '-sign', keyFile, '-out', `${file}.sig`, file])
}
