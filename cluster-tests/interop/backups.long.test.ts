/** Scheduled backups of a real cluster to OpenSSH and SeaweedFS. The tests share the cluster, and run in order. */
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { Schedule } from '../../node/features/backups/schema.ts'
import { sftpStore } from '../../node/features/backups/service/sftp.ts'
import { findProgram } from '../../testing/find-program.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { backupIs, nightly, startSeaweed, startSshd, weed, weekly } from './backups.ts'
import { type Owner, scratchDirectory } from './programs.ts'
import { apply, until } from './snmp.ts'

const canRun = process.getuid?.() === 0 && ['sshd', 'sftp', weed].every((name) => findProgram(name) !== undefined)
const step = skipIf(test.serial, canRun ? '' : 'needs root, OpenSSH and SeaweedFS (HAECHI_SEAWEEDFS)')
const cluster = new LoopbackCluster('127.13.63.1', undefined, { workers: 2 })
const teardowns: (() => void | Promise<void>)[] = [() => cluster.destroy()]
const owner: Owner = { teardown: (action) => void teardowns.unshift(action) }
test.after.always(async () => {
  for (const action of teardowns) await action()
})

let sshd: Awaited<ReturnType<typeof startSshd>>
let node = 'node1'
const listeners = [
  {
    name: 'front',
    address: '127.13.63.9',
    port: 8080,
    routes: [{ name: 'all', respond: { status: 200, body: 'restored' } }],
  },
]
/** No scheduled time falls into the tests. */
const atUtc = new Date(Date.now() - 3600_000).toISOString().slice(11, 16)
const use = (schedule: Schedule): Promise<void> =>
  apply(cluster, node, { haechi: 1, listeners, backups: [{ ...schedule, atUtc }] })
const useSftp = (change: object, rest: Partial<Schedule> = {}): Promise<void> =>
  use({ ...nightly, ...rest, sftp: { ...sshd.settings, ...change } })
const stored = async (): Promise<string> => (await backupIs(cluster, node, 'succeeded')).last!.file
const failure = async (): Promise<string> => (await backupIs(cluster, node, 'failed')).error
const files = (): string[] => readdirSync(sshd.settings.directory).toSorted()
const downloads: Buffer[] = []

step('SFTP: a wrong host key, password or directory fails with its cause', async (t) => {
  t.timeout(240_000)
  sshd = await startSshd(owner)
  await cluster.create()
  await useSftp({ hostKey: readFileSync(join(sshd.settings.directory, '../client.pub'), 'utf8') })
  t.regex(await failure(), /does not match `sftp.hostKey`/)
  t.notRegex(sshd.output(), /Accepted|Failed password/)
  await useSftp({ privateKey: undefined, password: 'wrong' })
  t.regex(await failure(), /Permission denied/)
  await useSftp({ directory: 'missing' })
  t.regex(await failure(), /No such file/)
  t.deepEqual(files(), [])
})

step('SFTP: a password and a pasted key work, and retention leaves other files', async (t) => {
  t.timeout(120_000)
  await useSftp({ privateKey: undefined })
  const first = await stored()
  for (const suffix of ['.copy', '.0a1b2c3d.part']) writeFileSync(join(sshd.settings.directory, first + suffix), '')
  await useSftp(
    { password: undefined, privateKey: sshd.settings.privateKey.trim().replaceAll('\n', '\r\n  ') },
    { keep: 1 },
  )
  const second = await stored()
  t.deepEqual(files(), [`${first}.copy`, second])
  for (const id of ['node1', 'node2']) t.false(existsSync(join(cluster.directory, id, 'backup-transfer')))
})

step('a run whose leader is killed is completed by the next leader, as one file', async (t) => {
  t.timeout(120_000)
  const before = files()
  sshd.process.kill('SIGSTOP')
  await useSftp({}, { name: 'renamed' })
  await backupIs(cluster, node, 'running')
  const { leader } = await cluster.until(node, 'a node leads', (status) => status.leader.startsWith('node'))
  await cluster.kill(leader)
  sshd.process.kill('SIGCONT')
  node = leader === 'node1' ? 'node2' : 'node1'
  const { last } = await backupIs(cluster, node, 'succeeded')
  t.is(last!.node, node)
  t.deepEqual(files(), [...before, last!.file])
  downloads.push(readFileSync(join(sshd.settings.directory, last!.file)))
})

step('S3: a wrong key fails, and a scheduled run replaces the previous backup', async (t) => {
  t.timeout(240_000)
  const { settings, folderUrl } = await startSeaweed(owner)
  await use({ ...weekly, s3: { ...settings, secretAccessKey: 'wrong' } })
  t.regex(await failure(), /HTTP 403 SignatureDoesNotMatch/)
  await use({ ...weekly, every: '1m', keep: 1, s3: settings })
  const first = await stored()
  await until('the next minute', async () => (await stored()) !== first, 120_000)
  downloads.push(Buffer.from(await (await fetch(`${folderUrl}/${await stored()}`)).arrayBuffer()))
  t.is((await fetch(`${folderUrl}/${first}`)).status, 404)
  t.is((await fetch(`${folderUrl}/notes`)).status, 200)
  t.notRegex(cluster.wholeLog, /replace.this|PRIVATE KEY/)
})

async function restoreOntoNewNode(t: ExecutionContext, content: Buffer): Promise<void> {
  const fresh = new LoopbackCluster('127.13.63.2', ['node1'], { workers: 2 })
  t.teardown(() => fresh.destroy())
  await fresh.create()
  await apply(fresh, 'node1', { haechi: 1 })
  const [file, passphrase] = [join(fresh.directory, 'backup'), join(fresh.directory, 'passphrase')]
  writeFileSync(file, content)
  writeFileSync(passphrase, nightly.passphrase)
  const { code, output } = await fresh.haechi('node1', 'restore', file, '--passphrase-file', passphrase, '--yes')
  t.is(code, 0, output)
  t.is(await until('the site responds', async () => (await fetch('http://127.13.63.9:8080/')).text()), 'restored')
  await backupIs(fresh, 'node1', 'succeeded')
}

for (const [index, kind] of ['SFTP', 'S3'].entries()) {
  step(
    `the backup from ${kind} restores onto a new node, which serves the site and continues the backups`,
    async (t) => {
      t.timeout(120_000)
      await cluster.destroy()
      await restoreOntoNewNode(t, downloads[index]!)
    },
  )
}

const withSftp = skipIf(test.serial, findProgram('sftp') === undefined ? 'needs OpenSSH' : '')

withSftp('SFTP: a server with only an outdated host key type fails with its offer', async (t) => {
  // SSH_MSG_KEXINIT (RFC 4253 §7.1). All lengths are below 256.
  const sized = (text: string): string => `\0\0\0${String.fromCharCode(text.length)}${text}`
  const bothWays = ['aes128-ctr', 'hmac-sha2-256', 'none', ''].flatMap((name) => [name, name])
  const lists = ['curve25519-sha256', 'ssh-rsa', ...bothWays].map(sized).join('')
  const payload = `\x14${'\0'.repeat(16)}${lists}${'\0'.repeat(5)}`
  const padding = 16 - ((payload.length + 5) % 8)
  const greeting = `SSH-2.0-old\r\n${sized(String.fromCharCode(padding) + payload + '\0'.repeat(padding))}`
  const server = createServer((socket) =>
    socket
      .on('error', () => {})
      .resume()
      .write(greeting, 'latin1'),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const settings = {
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    user: 'u',
    password: 'p',
    hostKey: '',
  }
  const store = sftpStore(settings, join(scratchDirectory(t), 'work'), AbortSignal.timeout(30_000))
  await t.throwsAsync(store.list(''), { message: /Their offer: ssh-rsa.*Ed25519/ })
})
