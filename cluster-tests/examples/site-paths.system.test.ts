/** A site that needs no routes for its files, its exact path, its fixed response, its canary and its conditions. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { scratchDirectory } from '../interop/programs.ts'
import { allUp, startExample } from './example.ts'

test('site-paths: files, an exact redirect, a fixed response, a canary and a limit for POST', async (t) => {
  const files = scratchDirectory(t)
  writeFileSync(join(files, 'index.html'), 'app')
  execFileSync('tar', ['-czf', 'www.tar.gz', 'index.html'], { cwd: files })
  const example = await startExample(t, 'site-paths', { arguments: ['--files', files, '--workers', '1'] })
  await allUp(example)
  const send = (path: string, method = 'GET') => example.request({ path, method, headers: { Host: 'example.com' } })
  t.like(await send('/'), { status: 302, headers: { location: '/app/' } })
  t.like(await send('/app/'), { status: 200, text: 'app' })
  t.like(await send('/v0/users'), { status: 410, text: 'Gone' })
  const members: string[] = []
  for (let count = 0; count < 10; count++) members.push((await send('/v2/a', 'POST')).seen!.member)
  t.deepEqual(members.toSorted(), [...Array(9).fill('127-13-145-24-9002'), '127-13-145-26-9002'])
  // The bucket may have gained a token meanwhile.
  const statuses: number[] = []
  while (statuses.length < 20 && !statuses.includes(429)) statuses.push((await send('/v2/a', 'POST')).status)
  t.is(statuses.at(-1), 429)
  t.is((await send('/v2/a')).status, 200)
})
