/** The FTP, SFTP and S3 templates: real clients upload and download a file. Needs root. */
import { randomBytes } from 'node:crypto'
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../../../testing/ports.ts'
import { startSeaweed, startSshd, weed } from '../backups.ts'
import { accepts, scratchDirectory, startProgram, testWith } from '../programs.ts'
import { assertFailover, client, curl, front, hosts, serve } from './service.ts'

const content = randomBytes(100_000).toString('hex')

testWith('vsftpd', 'curl')('ftp: EPSV and PASV transfers work before and after a server fails', async (t) => {
  // A free port could be in the passive range.
  const port = 2121
  const servers = await Promise.all(
    hosts.map(async (address) => {
      const root = scratchDirectory(t)
      mkdirSync(join(root, 'in'))
      chmodSync(join(root, 'in'), 0o777)
      const settings = `listen=YES listen_address=${address} listen_port=${port} anonymous_enable=YES ftp_username=daemon
      anon_root=${root} secure_chroot_dir=${root} seccomp_sandbox=NO isolate=NO isolate_network=NO write_enable=YES
      anon_upload_enable=YES anon_umask=022 pasv_min_port=21000 pasv_max_port=22000 pasv_address=${front}`
      writeFileSync(join(root, 'conf'), `${settings.replaceAll(/\s+/g, '\n')}\n`)
      const server = startProgram(t, 'vsftpd', [join(root, 'conf')])
      await server.until('vsftpd listens', () => accepts(port, address))
      return { ...server, address, port, root }
    }),
  )
  const service = await serve(t, 'ftp', servers, { port })
  await assertFailover(t, service, servers, async (label) => {
    const url = `ftp://${front}:${port}/in/${label}`
    await curl(['-T-', url], content)
    for (const mode of ['--epsv', '--disable-epsv']) {
      // A data connection that the server refuses must not move the client to the other server.
      await t.throwsAsync(curl([`ftp://${front}:22000/`]))
      t.true((await curl([mode, '--no-ftp-skip-pasv-ip', url])) === content, mode)
    }
    return servers.findIndex(({ root }) => existsSync(join(root, 'in', label)))
  })
})

testWith(
  'sshd',
  'sftp',
  'unshare',
)('sftp: transfers work before and after a server fails', async (t) => {
  const servers = await Promise.all(hosts.map(() => startSshd(t)))
  const accounts = servers.map(({ settings }) => settings)
  const service = await serve(t, 'sftp', accounts)
  const local = scratchDirectory(t)
  writeFileSync(join(local, 'file'), content)
  writeFileSync(join(local, 'known'), accounts.map(({ hostKey }) => `* ${hostKey}`).join(''))
  const identities = accounts.flatMap(({ privateKey }, at) => {
    writeFileSync(join(local, `key${at}`), privateKey, { mode: 0o600 })
    return ['-i', join(local, `key${at}`)]
  })
  const args = [
    '-F',
    'none',
    '-b-',
    ...identities,
    `-oUserKnownHostsFile=${local}/known`,
    `-P${service.port}`,
    `vault@${front}`,
  ]
  await assertFailover(t, service, servers, async (label) => {
    await client('sftp', args, `lcd ${local}\ncd "백업 files"\nput file ${label}\nget ${label}\n`)
    t.true(readFileSync(join(local, label), 'utf8') === content)
    return accounts.findIndex(({ directory }) => existsSync(join(directory, label)))
  })
})

testWith(weed, 's3cmd')(
  's3: signed multipart uploads and downloads work before and after a gateway fails',
  async (t) => {
    const { filer, settings } = await startSeaweed(t)
    const local = scratchDirectory(t)
    const identity = { name: 'app', credentials: [{ accessKey: 'app', secretKey: 'secret' }], actions: ['Admin'] }
    writeFileSync(join(local, 's3.json'), JSON.stringify({ identities: [identity] }))
    const gateways = await Promise.all(
      hosts.map(async () => {
        const port = await freePorts(2)
        const args = `s3 -filer=${filer} -ip.bind=${front} -port=${port} -port.grpc=${port + 1} -port.iceberg=0 -config=s3.json -localSocket=${port}.sock`
        const gateway = startProgram(t, weed, args.split(' '), { cwd: local })
        t.teardown(() => gateway.stop('SIGKILL'))
        await gateway.until('the gateway listens', () => accepts(port))
        return { ...gateway, port }
      }),
    )
    const service = await serve(t, 's3', gateways)
    const host = `${front}:${service.port}`
    const config = `[default] access_key=app secret_key=secret host_base=${host} host_bucket=${host} use_https=False multipart_chunk_size_mb=5`
    writeFileSync(join(local, 'config'), config.replaceAll(' ', '\n'))
    const s3cmd = (...args: string[]): Promise<string> => client('s3cmd', ['-c', join(local, 'config'), ...args])
    const object = randomBytes(6 * 2 ** 20)
    writeFileSync(join(local, 'object'), object)
    const transfer = async (label: string): Promise<void> => {
      // The signature covers the Host header with its port, and the path as the client has encoded it.
      const url = `s3://${settings.bucket}/${label}//a b+c;d=%41 백업`
      await s3cmd('put', join(local, 'object'), url)
      await s3cmd('get', url, join(local, label))
      t.true(readFileSync(join(local, label)).equals(object))
    }
    await service.untilUp(0, 1)
    t.is((await service.request({ path: `/${settings.bucket}` })).status, 403, 'the gateways require a signature')
    await transfer('before')
    await gateways[0]!.stop('SIGKILL')
    await service.untilUp(1)
    await transfer('after')
  },
)
