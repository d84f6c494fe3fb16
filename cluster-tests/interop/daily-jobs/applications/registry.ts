/** A container registry with passwords, and skopeo. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { gzipSync } from 'node:zlib'
import { freePort } from '../../../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import { password, user, type Application } from '../application.ts'
import { run, writeInto } from '../commands.ts'
import type { Workday } from '../workday.ts'

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')
const repositoryOf = (day: Workday): string => `docker://${day.host}/team/${day.project}`

async function start(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  const path = writeInto(directory, 'users', await run(['htpasswd', '-Bbn', user, password]))
  const settings = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: directory }, delete: { enabled: true } },
    http: { addr: `127.0.0.1:${port}` },
    auth: { htpasswd: { realm: 'registry', path } },
  }
  const file = writeInto(directory, 'config.yml', JSON.stringify(settings))
  await startProgram(owner, 'docker-registry', ['serve', file]).until('the registry listens', () => accepts(port))
  return port
}

function skopeo(day: Workday, command: string, ...args: string[]): Promise<string> {
  const options = command === 'copy' ? ['--src-cert-dir', '--dest-cert-dir'] : ['--cert-dir']
  const trust = options.flatMap((option) => [option, dirname(day.authorityFile)])
  return day.run('skopeo', '--insecure-policy', command, `--authfile=${day.directory}/auth.json`, ...trust, ...args)
}

/** Writes an OCI image with one layer of 50 MB into `image`, in skopeo's `dir` format. */
async function buildImage(day: Workday): Promise<void> {
  const blob = (type: string, bytes: Buffer): object => {
    const hash = sha256(bytes)
    day.file(`image/${hash}`, bytes)
    return { mediaType: `application/vnd.oci.image.${type}`, digest: `sha256:${hash}`, size: bytes.length }
  }
  day.file('program', day.content.bytes(50))
  await day.run('tar', 'cf', 'layer.tar', '--mtime=@0', 'program')
  const layer = readFileSync(`${day.directory}/layer.tar`)
  const config = {
    architecture: 'amd64',
    os: 'linux',
    config: { Env: [`TOKEN=${day.secret}`], Cmd: ['/bin/sh', '-c', day.content.code()] },
    rootfs: { type: 'layers', diff_ids: [`sha256:${sha256(layer)}`] },
  }
  const manifest = {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: blob('config.v1+json', Buffer.from(JSON.stringify(config))),
    layers: [blob('layer.v1.tar+gzip', gzipSync(layer, { level: 0 }))],
    annotations: { 'org.opencontainers.image.description': day.content.sentence() },
  }
  day.file('image/manifest.json', JSON.stringify(manifest))
}

export const registry: Application = {
  name: 'registry',
  profile: 'registry',
  needs: ['docker-registry', 'skopeo', 'htpasswd'],
  start,
  guardedFields: [
    ['query', '/v2/_catalog', 'last'],
    ['query', '/v2/team/notes/blobs/uploads/', 'from'],
  ],
  profileFields: [['query', '/v2/team/notes/blobs/uploads/1', '_state']],
  jobs: {
    async 'sign in'(day) {
      await skopeo(day, 'login', '--username', user, '--password', password, day.host)
    },
    async 'push an image of 50 MB'(day) {
      await buildImage(day)
      await skopeo(day, 'copy', 'dir:image', `${repositoryOf(day)}:1.0`)
    },
    async 'pull the image'(day) {
      await skopeo(day, 'copy', `${repositoryOf(day)}:1.0`, 'dir:copy')
      await day.run('diff', '--recursive', '--exclude=version', 'image', 'copy')
      const manifest = readFileSync(`${day.directory}/copy/manifest.json`, 'utf8')
      const { config } = JSON.parse(manifest) as { config: { digest: string } }
      await day.assertHidden(`/v2/team/${day.project}/blobs/${config.digest}`)
    },
    async 'tag, list and delete'(day) {
      const repository = repositoryOf(day)
      await skopeo(day, 'copy', `${repository}:1.0`, `${repository}:stable`)
      assert.match(await skopeo(day, 'list-tags', repository), /"stable"/)
      await skopeo(day, 'delete', `${repository}:stable`)
      assert.doesNotMatch(await skopeo(day, 'list-tags', repository), /"stable"/)
    },
  },
}
