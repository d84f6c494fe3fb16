/**
 * `node cluster-tests/sanitized.ts [--match PATTERN] [FILE…]`: runs tests with the addons under AddressSanitizer and
 * UndefinedBehaviorSanitizer; by default, all those of the data plane. Exit code 1: a report, or a test that failed.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Batch } from './runner/batch.ts'
import { bundlePrograms } from './runner/bundled-programs.ts'
import { Report } from './runner/report.ts'
import { buildSanitized, withSanitizers } from './runner/sanitized-addons.ts'
import { runStep } from './runner/steps.ts'
import { isIsolated, matchesAny, sourceOf, testFiles } from './runner/test-files.ts'
import { mutated } from './sim/mutated.ts'

const ringFiles = ['node/traffic/proxy/*.test.ts', 'node/traffic/proxy/{http,tcp,tls,udp,transport}/*.test.ts']
const quicFiles = [
  'node/{services/quic-steering,traffic/proxy/transport/quic}/*.test.ts',
  'node/traffic/proxy/listener/http3*.test.ts',
  'cluster-tests/interop/http3/{damaged-packets,endpoint,gtlsclient,handshake-queue,steering,tls}.system.test.ts',
]
const quic = createRequire(import.meta.url)('../node/traffic/proxy/transport/quic/build.cjs') as {
  missingHeaders(): string
}

const { values, positionals } = parseArgs({
  options: { match: { type: 'string', multiple: true, default: [] } },
  allowPositionals: true,
})
const patterns = positionals.length > 0 ? positionals : [...ringFiles, ...quicFiles]
// Larger files start first, so that no core is idle while the last one ends.
const files = testFiles()
  .filter((file) => matchesAny(file, patterns))
  .sort((a, b) => sourceOf(b).length - sourceOf(a).length)

const folder = mkdtempSync(join(tmpdir(), 'haechi-sanitized-'))
process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1))
const reports = join(folder, 'reports')
mkdirSync(reports)

buildSanitized('ring.node', folder, mutated)
if (quic.missingHeaders() === '' && files.some((file) => /quic|http3/.test(file)))
  buildSanitized('quic.node', folder, mutated)

const env = withSanitizers(await bundlePrograms(), folder, reports)
// If the addon did not load, the tests would be skipped or would pass on node:net.
const ring = new URL('../node/traffic/proxy/transport/uring/ring.ts', import.meta.url).href
execFileSync(process.execPath, ['--eval', `import('${ring}').then(({ threadRing }) => threadRing())`], {
  env,
  stdio: 'inherit',
})

const steps = files.map((file): Batch => ({
  files: [file],
  transport: 'io_uring',
  isIsolated: isIsolated(file),
  match: values.match,
  env,
}))
const report = new Report({ skipsFail: false, isVerbose: false })
report.expect(files.length)
await runStep({ steps, concurrency: 2 }, report)
for (const name of readdirSync(reports)) report.fail('a sanitizer report', readFileSync(join(reports, name), 'utf8'))
if (report.results === 0) report.fail('no test ran')
report.printSummary()
process.exitCode = report.failures === 0 ? 0 : 1
