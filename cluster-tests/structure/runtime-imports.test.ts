/** Modules that must stay out of the memory of the heart, a witness, the proxy workers and frequent commands. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { appliancePrograms, nodePrograms } from '../../appliance-image/build/bundle.ts'
import { isProductSource } from '../../appliance-image/build/product.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Node erases `import type`, but it still loads the module of `import { type A }`. */
const staticImport = /^(?:import|export) (?!type\b)(?:[^'=]*? from )?'([^']+)'/gm
const dynamicImport = /(?<!typeof )import\('([^']+)'\)/g

/** The files and packages that `entry` loads, each with the chain of imports that leads to it. */
function loadedBy(entry: string, patterns: readonly RegExp[]): Map<string, string> {
  const chains = new Map([[entry, entry]])
  for (const [file, chain] of chains) {
    if (!file.endsWith('.ts')) continue
    const source = readFileSync(root + file, 'utf8')
    for (const [, specifier] of patterns.flatMap((pattern) => [...source.matchAll(pattern)])) {
      const target = specifier!.startsWith('.') ? join(dirname(file), specifier!) : specifier!
      if (!chains.has(target)) chains.set(target, `${chain} → ${target}`)
    }
  }
  return chains
}

const chainsTo = (loaded: Map<string, string>, target: RegExp): string[] =>
  [...loaded].filter(([name]) => target.test(name)).map(([, chain]) => chain)

for (const entry of [
  'node/heart-process.ts',
  'node/traffic/proxy/worker/worker.ts',
  'node/traffic/health/thread/main.ts',
]) {
  test(`${entry} never loads typebox`, (t) => {
    t.deepEqual(chainsTo(loadedBy(entry, [staticImport, dynamicImport]), /typebox/), [])
  })
}

test('the image and the packages have every source file that their programs load', (t) => {
  for (const entry of [...nodePrograms, ...appliancePrograms]) {
    const sources = [...loadedBy(entry, [staticImport, dynamicImport])].filter(([name]) => name.endsWith('.ts'))
    t.deepEqual(
      sources.filter(([name]) => !isProductSource(name)).map(([, chain]) => chain),
      [],
    )
  }
})

test('only the export thread loads OpenTelemetry', (t) => {
  const chains = (entry: string): string[] =>
    chainsTo(loadedBy(entry, [staticImport, dynamicImport]), /^@opentelemetry/)
  t.deepEqual(['node/main.ts', 'node/cli/run.ts', 'node/traffic/proxy/worker/worker.ts'].flatMap(chains), [])
  t.notDeepEqual(chains('node/features/tracing/service/export-thread.ts'), [])
})

test('haechi run loads nothing that needs a cluster', (t) => {
  const clusterOnly =
    /^node\/(cluster\/client-resets|traffic\/forward\/direct|features\/(acme|forecast)\/service)\/|\/controller\//
  t.deepEqual(chainsTo(loadedBy('node/cli/run.ts', [staticImport, dynamicImport]), clusterOnly), [])
  t.notDeepEqual(chainsTo(loadedBy('node/main.ts', [staticImport]), clusterOnly), [])
})

test('the heart loads vip/ only on demand, so that a witness does not', (t) => {
  t.deepEqual(chainsTo(loadedBy('node/heart.ts', [staticImport]), /^vip\//), [])
})

test('the command line loads no command before it is called, and no HTTP client', (t) => {
  for (const entry of ['node/cli/main.ts', 'node/cli/program.ts'])
    t.deepEqual(chainsTo(loadedBy(entry, [staticImport]), /\/commands\/|^node\/features\/\w+\/|^node:http/), [])
})

for (const entry of [
  'node/cli/commands/cluster/status.ts',
  'node/cli/commands/config/members.ts',
  'node/features/sites/cli.ts',
]) {
  test(`${entry} loads no schema, YAML parser or fetch client`, (t) => {
    t.deepEqual(chainsTo(loadedBy(entry, [staticImport]), /^(typebox|yaml|node:http$)/), [])
  })
}

test('the search finds static and dynamic imports', (t) => {
  t.notDeepEqual(chainsTo(loadedBy('node/main.ts', [staticImport]), /typebox/), [])
  t.true(loadedBy('node/heart-process.ts', [staticImport, dynamicImport]).has('vip/manager.ts'))
})
