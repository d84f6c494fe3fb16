/** Stores backups with OpenSSH's `sftp`. It uses none of the machine's SSH settings, keys or known hosts. */
import { randomBytes } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { join } from 'node:path'
import { MessageError } from '../../../../messages/message.ts'
import { checkHost, collectorRule } from '../../../base/http-client/responder-address.ts'
import { readHostKey } from '../host-key.ts'
import { CredentialRefused } from '../../../observe/budget/gate.ts'
import { backupsMessages } from '../messages/en.ts'
import type { Sftp } from '../schema.ts'
import type { Store } from './store.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const hostAlias: string = 'backup-server'
const sshOptions: readonly string[] = [
  'StrictHostKeyChecking=yes',
  'UserKnownHostsFile=known-hosts',
  'GlobalKnownHostsFile=/dev/null',
  `HostKeyAlias=${hostAlias}`,
  'CheckHostIP=no',
  'UpdateHostKeys=no',
  'IdentitiesOnly=yes',
  'IdentityFile=key',
  'NumberOfPasswordPrompts=1',
  'ConnectTimeout=20',
  'ServerAliveInterval=15',
  // ssh reports a failed negotiation only at this level.
  'LogLevel=INFO',
]

/** `settings` has its secrets in clear. `workDirectory` exists only during an operation, and is for one at a time. */
export function sftpStore(settings: Sftp, workDirectory: string, signal: AbortSignal): Store {
  const write = (name: string, content: string | Buffer): Promise<void> =>
    waitingDisk.writeFile(join(workDirectory, name), content, { mode: 0o600 })
  const clean = (): Promise<void> => waitingDisk.rm(workDirectory, { recursive: true, force: true })

  async function session(commands: readonly string[], upload?: Buffer): Promise<string> {
    const { host, hostKey, privateKey, directory = '.' } = settings
    for (const { address } of await lookup(host, { all: true })) checkHost(address, collectorRule)
    await clean()
    try {
      await waitingDisk.mkdir(workDirectory, { mode: 0o700 })
      await write('known-hosts', `${hostAlias} ${readHostKey(hostKey)}\n`)
      if (privateKey !== undefined) await write('key', keyFile(privateKey))
      if (upload !== undefined) await write('upload', upload)
      await write('batch', [`cd "${directory}"`, ...commands].map((command) => `@${command}\n`).join(''))
      return await runBatch(settings, workDirectory, signal)
    } finally {
      await clean()
    }
  }

  return {
    async put(name, content) {
      const partial = `${name}.${randomBytes(4).toString('hex')}.part`
      await session([`put -f upload ${partial}`, `rename ${partial} ${name}`], content)
    },
    list: async (prefix) => (await session(['ls -1'])).split('\n').filter((name) => name.startsWith(prefix)),
    remove: async (names) => void (await session(names.map((name) => `rm ${name}`))),
  }
}

/** OpenSSH rejects a pasted key with indentation, CRLF or no final newline, and skips an encrypted one silently. */
function keyFile(text: string): string {
  const lines = text.trim().split(/\s*\n\s*/)
  if (text.includes('ENCRYPTED') || Buffer.from(lines[1] ?? '', 'base64').includes('bcrypt'))
    throw new MessageError(backupsMessages.keyEncrypted())
  return `${lines.join('\n')}\n`
}

async function runBatch(
  { host, port = 22, user, password, privateKey }: Sftp,
  cwd: string,
  signal: AbortSignal,
): Promise<string> {
  const methods = [...(privateKey === undefined ? [] : ['publickey']), ...(password === undefined ? [] : ['password'])]
  // The first value of an option counts, so `BatchMode` must come before `-b`.
  const options = [
    ...sshOptions,
    'BatchMode=no',
    `PreferredAuthentications=${methods.join()}`,
    `User=${user}`,
    `Port=${port}`,
  ]
  const args = ['-F', '/dev/null', ...options.map((option) => `-o${option}`), '-b', 'batch', '--', `[${host}]`]
  // ssh passes its prompt to the askpass program. With a variable of that name, no executable file has to be written.
  const env = {
    PATH: '/usr/local/bin:/usr/bin:/bin',
    SSH_ASKPASS: 'printenv',
    SSH_ASKPASS_REQUIRE: 'force',
    [`${user}@${hostAlias}'s password: `]: password,
  }
  const { execFile } = await waitingDisk.prepareProgram('sftp', env)
  return new Promise((resolve, reject) => {
    execFile('sftp', args, { cwd, env, signal, maxBuffer: 16 * 1024 * 1024 }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout)
      if (error.code === 'ENOENT') return reject(new MessageError(backupsMessages.sftpMissing()))
      if (stderr.includes('Host key verification failed'))
        return reject(new MessageError(backupsMessages.wrongHostKey({ host })))
      const offer = /no matching [\w ]+ found\. Their offer: [!-~]{0,200}/.exec(stderr)?.[0]
      if (offer !== undefined) return reject(new MessageError(backupsMessages.oldAlgorithms({ cause: offer })))
      const cause =
        stderr
          .replaceAll(/[\p{Cc}\s]+/gu, ' ')
          .trim()
          .slice(-300) || String(error.code ?? error.signal)
      const message = backupsMessages.sftpFailed({ cause })
      // ssh lists the login methods after a refused login, and not after a file that may not be written.
      const isRefused = /Permission denied \(|Too many authentication failures/.test(stderr)
      reject(isRefused ? new CredentialRefused(message) : new MessageError(message))
    })
  })
}
