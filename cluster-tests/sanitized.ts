/**
 * `node cluster-tests/sanitized.ts [FILE…]`: runs the data plane's tests with both addons under AddressSanitizer and
 * UndefinedBehaviorSanitizer. They run in a copy of the source, so that the addons of this checkout stay as they are.
 * Exit code 1: a report, or a test that failed.
 */
import { spawn, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

const root = join(import.meta.dirname, '..')
const chosen = process.argv.slice(2)
const ringFiles = ['node/traffic/proxy/*.test.ts', 'node/traffic/proxy/{http,tcp,tls,udp,transport}/*.test.ts']
const quicFiles = [
  'node/{services/quic-steering,traffic/proxy/transport/quic}/*.test.ts',
  'node/traffic/proxy/listener/http3*.test.ts',
  'cluster-tests/interop/http3/{damaged-packets,endpoint,gtlsclient,handshake-queue,steering,tls}.test.ts',
]
const folder = mkdtempSync(join(tmpdir(), 'haechi-sanitized-'))
process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1))

for (const name of [
  'package.json',
  'tsconfig.json',
  'ava.config.js',
  'messages',
  'libc',
  'node',
  'consensus',
  'vip',
  'cluster-tests',
  'testing',
])
  cpSync(join(root, name), join(folder, name), { recursive: true })
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
const reports = join(folder, 'reports')
mkdirSync(reports)

const require = createRequire(import.meta.url)
const ring = require('../node/traffic/proxy/transport/uring/build.cjs') as Builder
const quic = require('../node/traffic/proxy/transport/quic/build.cjs') as Builder & { missingHeaders(): string }

interface Builder {
  build(include: string, output: string, more: readonly string[]): string
}

function build(builder: Builder, addon: string): void {
  const fault = builder.build(
    join(dirname(dirname(process.execPath)), 'include/node'),
    join(folder, 'node/traffic/proxy/transport', addon),
    ['-fsanitize=address,undefined', '-g', '-fno-omit-frame-pointer'],
  )
  if (fault === '') return
  console.error(`${addon} could not be built: ${fault}`)
  process.exit(1)
}

build(ring, 'uring/ring.node')
const whyNoQuic = quic.missingHeaders()
if (whyNoQuic === '') build(quic, 'quic/quic.node')
else console.log(`HTTP/3 is skipped: ${whyNoQuic}`)
const files = chosen.length > 0 ? chosen : [...ringFiles, ...(whyNoQuic === '' ? quicFiles : [])]

const libraries = ['libasan.so', 'libubsan.so'].map((name) =>
  spawnSync('cc', [`-print-file-name=${name}`], { encoding: 'utf8' }).stdout.trim(),
)
const tests = spawn(process.execPath, ['node_modules/.bin/ava', '--timeout=120s', ...files], {
  cwd: folder,
  stdio: ['ignore', 'pipe', 'inherit'],
  env: {
    ...process.env,
    FORCE_COLOR: '0',
    HAECHI_TRANSPORT: 'io_uring',
    LD_PRELOAD: libraries.join(':'),
    // Memory that V8 holds until exit is not a leak.
    ASAN_OPTIONS: `detect_leaks=0:halt_on_error=0:log_path=${reports}/address`,
    UBSAN_OPTIONS: `print_stacktrace=1:log_path=${reports}/undefined`,
  },
})
let output = ''
tests.stdout.on('data', (data: Buffer) => (output += data.toString()))
const code = await new Promise<number | null>((resolve) => tests.on('close', resolve))
const found = readdirSync(reports)
for (const name of found) console.log(readFileSync(join(reports, name), 'utf8').slice(0, 10_000))
console.log(
  code === 0 && found.length === 0
    ? output.trim().split('\n').at(-1)
    : output
        .split('\n')
        .filter((line) => !/^\s*✔/.test(line))
        .join('\n')
        .slice(-10_000),
)
console.log(found.length === 0 ? 'no report of a sanitizer' : `${found.length} processes with reports of sanitizers`)
process.exitCode = code === 0 && found.length === 0 ? 0 : 1
