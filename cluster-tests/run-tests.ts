/**
 * `npm test`: every check and every test, and one plain closing line. Static checks count as one test each.
 * `npm test -- FILE…` runs only those test files.
 */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { createInterface } from 'node:readline'
import { chooseTransport } from '../node/proxy/transport/choose.ts'
import { faketimeLibrary } from './image/slow-clock.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const bin = (name: string): string => `${root}node_modules/.bin/${name}`

const totals = { passed: 0, failed: 0, skipped: 0 }
/** What failed, and the end of what it said: a record of a long run often has its last lines only. */
const failures: { readonly name: string; readonly said: string[] }[] = []
const linesOfFailure = 15

function failed(name: string, output = ''): string[] {
  const said = output.trim().split('\n').filter((line) => line.trim() !== '').slice(-linesOfFailure)
  totals.failed++
  failures.push({ name, said })
  return said
}

interface Check {
  readonly name: string
  readonly argv: readonly string[]
}

/** Fast and static: what `npm run check` runs. */
const checks: readonly Check[] = [
  { name: 'types: node', argv: [bin('tsc'), '--noEmit'] },
  { name: 'types: console', argv: [bin('tsc'), '--noEmit', '-p', 'webui'] },
  { name: 'lint', argv: [bin('oxlint'), '--quiet'] },
  { name: 'dead code', argv: [bin('knip'), '--no-progress'] },
]

/** Whole simulated clusters: always the same seeds, then fresh ones; and whether broken code is noticed. */
const sim = `${root}cluster-tests/sim/main.ts`
const simulations: readonly Check[] = [
  { name: 'sim: seeds 1 to 2000', argv: [process.execPath, sim, '--seeds', '1..2000'] },
  { name: 'sim: two minutes of fresh seeds', argv: [process.execPath, sim, '--minutes', '2'] },
  { name: 'sim: every mutant is caught', argv: [process.execPath, sim, '--mutants'] },
]

const sanitized: readonly Check[] = [{ name: 'the data plane on io_uring, with its addon under AddressSanitizer and UBSan', argv: [process.execPath, `${root}cluster-tests/sanitized.ts`] }]

/** The appliance: built, started once in an emulated machine, and three of them as a cluster that loses one. And the package for one's own Debian. */
const appliance = `${root}appliance-image/main.ts`
const image: readonly Check[] = [
  { name: 'image: build', argv: [process.execPath, appliance, 'build', '--any-packages'] },
  { name: 'image: a first start, until the node answers', argv: [process.execPath, appliance, 'boot'] },
  { name: 'image: three machines become a cluster, and the holder loses its power', argv: [process.execPath, appliance, 'test'] },
  { name: 'image: the Debian package builds', argv: [process.execPath, appliance, 'deb'] },
]

/** What the image needs that this machine lacks; empty: nothing. */
function imageLacks(): string {
  if (process.getuid?.() !== 0) return 'it needs root'
  const missing = ['mmdebstrap', 'qemu-system-x86_64', 'grub-mkimage', 'veritysetup', 'genisoimage', 'c++'].filter((name) => !['/usr/bin', '/usr/sbin', '/sbin'].some((folder) => existsSync(`${folder}/${name}`)))
  if (faketimeLibrary() === undefined) missing.push('libfaketime')
  return missing.length === 0 ? '' : `${missing.join(', ')} missing, see appliance-image/README.md`
}

function capture(argv: readonly string[]): Promise<{ code: number; output: string }> {
  return new Promise((resolve) => {
    const child = spawn(argv[0]!, argv.slice(1), { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })
    let output = ''
    child.stdout.on('data', (data: Buffer) => (output += data.toString()))
    child.stderr.on('data', (data: Buffer) => (output += data.toString()))
    child.on('error', (error) => resolve({ code: 1, output: error.message }))
    child.on('close', (code) => resolve({ code: code ?? 1, output }))
  })
}

async function runChecks(some: readonly Check[]): Promise<void> {
  for (const check of some) {
    const { code, output } = await capture(check.argv)
    if (code === 0) {
      totals.passed++
      console.log(`ok       ${check.name}`)
      if (some !== checks) for (const line of output.trim().split('\n').slice(-2)) console.log(`           # ${line}`)
    } else {
      failed(check.name, output)
      console.log(`not ok   ${check.name}\n${output}`)
    }
  }
}

/** Runs ava and reads its TAP, so that passes, failures and skips (with reasons) are counted the same way. */
function runAva(files: readonly string[], transport?: 'io_uring'): Promise<void> {
  const prefix = transport === undefined ? '' : `${transport}: `
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [bin('ava'), '--tap', ...files], {
      cwd: root,
      stdio: ['ignore', 'pipe', 'inherit'],
      // Hundreds of tests start the product: each would compile it anew.
      env: { NODE_COMPILE_CACHE: `${root}node_modules/.cache/haechi-tests`, ...process.env, FORCE_COLOR: '0', ...(transport === undefined ? {} : { HAECHI_TRANSPORT: transport }) },
    })
    let said: string[] | undefined
    let counted = 0
    const failedBefore = totals.failed
    createInterface({ input: child.stdout }).on('line', (line) => {
      const result = /^(not )?ok \d+ - (.*)$/.exec(line)
      if (result === null) {
        // Diagnostics of a failure and `t.log` lines, such as the reason for a skip.
        if (said !== undefined || /^\s*#\s/.test(line)) console.log(`         ${line}`)
        if (said !== undefined && said.length < linesOfFailure) said.push(line)
        return
      }
      counted++
      const [, bad, title = ''] = result
      said = undefined
      if (/# (SKIP|TODO)\b/.test(title)) {
        totals.skipped++
        console.log(`skipped  ${prefix}${title.replace(/ # (SKIP|TODO).*/, '')}`)
      } else if (bad === undefined) {
        totals.passed++
        console.log(`ok       ${prefix}${title}`)
      } else {
        said = failed(`${prefix}${title}`)
        console.log(`not ok   ${prefix}${title}`)
      }
    })
    child.on('close', (code) => {
      // A file that crashed or timed out without a failing test must not pass.
      if (code !== 0 && totals.failed === failedBefore) failed(`ava ended with exit code ${code}`)
      if (counted === 0) failed('no test ran')
      resolve()
    })
  })
}

const chosen = process.argv.slice(2).filter((argument) => argument !== '--checks-only')
const checksOnly = process.argv.includes('--checks-only')
if (chosen.length === 0) await runChecks(checks)
if (!checksOnly) await runAva(chosen)
if (!checksOnly && chosen.length === 0) {
  // The data plane once more, on its other way to the kernel.
  const { reason } = chooseTransport('io_uring')
  if (reason === '') {
    await runAva(['node/proxy/*.test.ts', 'node/proxy/{http,tcp,tls,udp,filters}/*.test.ts'], 'io_uring')
    await runChecks(sanitized)
  } else {
    totals.skipped++
    console.log(`skipped  the data plane on io_uring: ${reason}`)
  }
  await runChecks(simulations)
  const lack = imageLacks()
  if (lack === '') await runChecks(image)
  else {
    totals.skipped += image.length
    for (const { name } of image) console.log(`skipped  ${name}: ${lack}`)
  }
}

if (failures.length > 0) console.log(`\nFailed:\n${failures.map(({ name, said }) => [`  ${name}`, ...said.map((line) => `    | ${line.trimEnd().slice(0, 300)}`)].join('\n')).join('\n')}`)
console.log('')
console.log(`${totals.passed} passed, ${totals.failed} failed${totals.skipped > 0 ? `, ${totals.skipped} skipped` : ''}`)
process.exitCode = totals.failed === 0 ? 0 : 1
