/** MinIO, with s3cmd. */
import assert from 'node:assert/strict'
import { freePort } from '../../../../testing/ports.ts'
import { scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import { condaProgram, password, user, type Application } from '../application.ts'
import type { Workday } from '../workday.ts'

const program: string = condaProgram('minio')

async function start(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  const env = {
    HOME: directory,
    MINIO_ROOT_USER: user,
    MINIO_ROOT_PASSWORD: password,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
  }
  const server = startProgram(owner, program, ['server', `--address=127.0.0.1:${port}`, `${directory}/data`], { env })
  await server.until('MinIO is ready', () => server.output().includes('API: http'))
  return port
}

function s3cmd(day: Workday, ...args: string[]): Promise<string> {
  const settings = `[default]
access_key = ${user}
secret_key = ${password}
host_base = ${day.host}
host_bucket = ${day.host}
bucket_location = us-east-1
ca_certs_file = ${day.authorityFile}
`
  return day.run('s3cmd', '--config', day.file('s3cfg', settings), ...args)
}

export const minio: Application = {
  name: 'minio',
  profile: 's3',
  needs: [program, 's3cmd'],
  start,
  guardedFields: [
    ['query', '/notes/', 'max-keys'],
    ['query', '/notes/report.pdf', 'versionId'],
  ],
  profileFields: [['query', '/notes/report.pdf', 'uploadId']],
  jobs: {
    async 'create a bucket'(day) {
      await s3cmd(day, 'mb', `s3://${day.project}`)
    },
    async 'synchronize a folder of documents and code'(day) {
      const { content, project } = day
      for (const type of ['html', 'sql', 'log', 'md']) day.file(`out/${content.name()} (1).${type}`, content.markdown())
      day.file('out/settings.json', JSON.stringify({ token: day.secret, script: content.code() }))
      await s3cmd(day, 'sync', 'out/', `s3://${project}/team/`)
      await s3cmd(day, 'sync', `s3://${project}/team/`, 'in/')
      await day.run('diff', '--recursive', 'out', 'in')
      await day.assertHidden(`/${project}/team/settings.json`)
    },
    async 'upload 50 MB in parts, and download it'(day) {
      const url = `s3://${day.project}/${day.content.name()}.tar`
      await s3cmd(day, 'put', day.file('archive', day.content.bytes(50)), url)
      await s3cmd(day, 'get', url, 'copy')
      await day.run('cmp', 'archive', 'copy')
    },
    async 'copy, list and delete'(day) {
      const bucket = `s3://${day.project}`
      await s3cmd(day, 'cp', `${bucket}/team/settings.json`, `${bucket}/settings.bak`)
      assert.match(await s3cmd(day, 'ls', bucket), /settings\.bak/)
      await s3cmd(day, 'rb', '--recursive', '--force', bucket)
    },
  },
}
