import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { promisify } from 'node:util'
import ava from 'ava'
import { blockSize, freePort, freePorts } from './ports.ts'

const test = ava.serial
const many = (count: number) => Promise.all(Array.from({ length: count }, freePort))

test('a port in use is skipped, also within a range', async (t) => {
  const first = await freePort()
  const server = createServer().listen(first + 3, '127.0.0.9')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  t.is(await freePorts(4), first + 4)
  t.is(await freePort(), first + 8)
})

test('concurrent calls and another process never get the same port', async (t) => {
  const count = 2 * blockSize
  const own = await many(count)
  const script = `
    import { freePort } from ${JSON.stringify(import.meta.resolve('./ports.ts'))}
    console.log(JSON.stringify(await Promise.all(Array.from({ length: ${count} }, freePort))))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script])
  t.is(new Set([...own, ...JSON.parse(stdout)]).size, 2 * count)
})

test('a range larger than a block is refused, and later calls work', async (t) => {
  await t.throwsAsync(freePorts(blockSize), { message: /^count: at most 199/ })
  t.true((await freePort()) > 22_000)
})
