/** The product as it is delivered: bundled, and started as on an appliance. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, globSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'
import { waitFor } from '../../cluster-tests/lab/wait.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { bundlePrograms, placed, plainPaths, withAsciiSource } from './bundle.ts'
import { addProduct } from './product.ts'
import { currentRelease } from './release.ts'

const run = promisify(execFile)
const quicBuild = createRequire(import.meta.url)('../../node/traffic/proxy/transport/quic/build.cjs') as {
  missingHeaders(): string
}
const testBuilt = skipIf(test, quicBuild.missingHeaders())

test('a bundled module finds its neighbouring files, and units refer to the bundled paths', (t) => {
  const evaluate = (code, argv = []) =>
    new Function('__haechiRoot', 'process', `return ${placed(code, 'a/b.ts')}`)('file:///my%20root/', { argv })
  t.is(evaluate("new URL('./worker.ts', import.meta.url)").href, 'file:///my%20root/a/worker.js')
  t.is(evaluate("new URL('../package.json', import.meta.url)").href, 'file:///my%20root/package.json')
  t.true(evaluate('import.meta.main', ['node', '/my root/a/b.js']))
  t.false(evaluate('import.meta.main', ['node', '/my root/a/other.js']))
  t.is(
    plainPaths('ExecStart=/usr/lib/haechi/bin/node /usr/lib/haechi/node/cli/main.ts start\n# heart.ts'),
    'ExecStart=/usr/lib/haechi/bin/node /usr/lib/haechi/node/cli/main.js start\n# heart.ts',
  )
})

/** Sends a request over the node's Unix socket. */
function ask(
  socketPath: string,
  method: string,
  path: string,
  body = '',
  type = 'application/yaml',
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const sent = request(
      { socketPath, method, path: `/api/v1${path}`, headers: body === '' ? {} : { 'content-type': type } },
      (answer) => {
        let text = ''
        answer
          .setEncoding('utf8')
          .on('data', (chunk: string) => (text += chunk))
          .on('end', () => resolve({ status: answer.statusCode ?? 0, text }))
      },
    )
    sent.on('error', reject).end(body)
  })
}

testBuilt(
  'the bundled product bootstraps a cluster, serves its API, and finds its threads, console and documentation',
  async (t) => {
    const tree = await mkdtemp(join(tmpdir(), 'haechi-product-'))
    const directory = join(tree, 'data')
    const product = join(tree, 'usr/lib/haechi')
    let node: ReturnType<typeof spawn> | undefined
    try {
      await mkdir(join(tree, 'usr/bin'), { recursive: true })
      await addProduct(tree, await currentRelease())
      await bundlePrograms(tree)
      t.false(existsSync(join(product, 'node/main.ts')))
      t.is(globSync('licenses/{node-linux,pretendard}-*.txt', { cwd: product }).length, 2)
      t.deepEqual(globSync('node/**/*.{tsx,css}', { cwd: product }), [], 'the console is shipped only as its build')
      t.regex(await readFile(join(tree, 'usr/bin/haechi'), 'utf8'), /main\.js/)
      t.is((await stat(join(tree, 'usr/bin/haechi'))).mode & 0o777, 0o755)

      // This program shares a chunk with another one, and must still detect that it is the entry point.
      await mkdir(join(tree, 'machine/appliance'), { recursive: true })
      await writeFile(join(tree, 'machine/secret'), 'x')
      await run(process.execPath, [join(product, 'appliance-image/agent/factory-reset.js'), join(tree, 'machine')])
      t.false(existsSync(join(tree, 'machine/secret')))

      const program = join(product, 'node/cli/main.js')
      await run(process.execPath, [
        program,
        'init',
        '--dir',
        directory,
        '--name',
        'n1',
        '--address',
        '127.0.0.188:7400',
        '--api',
        '127.0.0.188:8443',
      ])
      node = spawn(process.execPath, [program, 'start', '--dir', directory, '--workers', '1'], { stdio: 'ignore' })
      const socket = join(directory, 'api.sock')
      await waitFor(
        'the API answers',
        async () => (await ask(socket, 'GET', '/health').catch(() => undefined))?.status === 200 || 'no answer',
        { timeoutMs: 60_000, everyMs: 50 },
      )
      // A document large enough to be processed on a separate thread.
      const pools = Array.from(
        { length: 900 },
        (_, n) => `  - name: p${n}\n    members: [{ name: a, address: 192.0.2.1, port: 80 }]\n`,
      ).join('')
      const checked = await ask(socket, 'POST', '/config/validate', `haechi: 1\npools:\n${pools}`)
      t.is(checked.status, 200, checked.text)
      t.true((JSON.parse(checked.text) as { valid: boolean }).valid, checked.text.slice(0, 300))
      for (const path of ['/', '/api/docs/']) t.is((await fetch(`http://127.0.0.188:8443${path}`)).status, 200, path)
    } finally {
      if (node !== undefined && node.exitCode === null) {
        const ended = once(node, 'exit')
        node.kill('SIGTERM')
        await ended
      }
      await rm(tree, { recursive: true, force: true })
    }
  },
)

test('rare non-ASCII characters are escaped, unless that could change the code', (t) => {
  const padding = ' '.repeat(100)
  t.is(withAsciiSource(`${padding}'가'`), `${padding}'\\uac00'`)
  for (const code of [`${padding}String.raw\`가\``, `${padding}'\\가'`, "'가나다'"]) t.is(withAsciiSource(code), code)
})

test('a raw template in ASCII does not keep the rest of its chunk from being escaped', (t) => {
  const start = `${' '.repeat(100)}String.raw\`\\d\` + `
  t.is(withAsciiSource(`${start}'가'`), `${start}'\\uac00'`)
})
