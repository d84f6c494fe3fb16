/** Decides which test files run at the same time, from what each demands (`testing/demands.ts`). */
import type { Demand } from '../../testing/demands.ts'
import { hasNamespaces, type Batch } from './batch.ts'
import { inBatches } from './fast-tier.ts'
import { inOrder, type Group } from './steps.ts'
import { demandsOf, isBatched, isIsolated, sourceOf, tierOf } from './test-files.ts'

/**
 * Files that run at once, by their strictest demand. The classes run one after the other, because nodes with real timing
 * raise their priority, and can keep the nodes of another file from the CPU for longer than a lease.
 */
const classes: readonly { readonly demand?: Demand; readonly concurrency: number }[] = [
  { demand: 'whole-machine', concurrency: 1 },
  { demand: 'real-timing', concurrency: 2 },
  { demand: 'whole-core', concurrency: 2 },
  { concurrency: 4 },
]

const examplesPerProcess: number = 6

const isPlainExample = (file: string): boolean =>
  file.startsWith('cluster-tests/examples/') && tierOf(file) === 'system' && demandsOf(file).length === 0

/** Each file gets a process of its own, except the examples: loading their modules would cost as much as running them. */
function processesOf(files: readonly string[]): string[][] {
  const examples = Map.groupBy(files.filter(isPlainExample).sort(), (_, at) => Math.floor(at / examplesPerProcess))
  return [...files.filter((file) => !isPlainExample(file)).map((file) => [file]), ...examples.values()]
}

/** The files of each class that has any, in their given order, and how many of them may run at once. */
function byClass(files: readonly string[]): { readonly files: string[]; readonly concurrency: number }[] {
  const groups = Map.groupBy(files, (file) => {
    const demanded: readonly Demand[] = [
      ...demandsOf(file),
      ...(tierOf(file) === 'long' ? (['whole-core'] as const) : []),
    ]
    return classes.find(({ demand }) => demand === undefined || demanded.includes(demand))
  })
  return classes
    .filter((one) => groups.has(one))
    .map((one) => ({ files: groups.get(one)!, concurrency: one.concurrency }))
}

/** Larger files start first, so that no core is idle while the last one ends. */
export function schedule(all: readonly string[], env: NodeJS.ProcessEnv): Group {
  const batched = all.filter(isBatched)
  const others = all.filter((file) => !batched.includes(file))
  const sizes = new Map(others.map((file) => [file, sourceOf(file).length]))
  return inOrder(
    ...(batched.length === 0 ? [] : [inBatches(batched, env)]),
    ...byClass(others.toSorted((a, b) => sizes.get(b)! - sizes.get(a)!)).map(({ files, concurrency }) => ({
      steps: processesOf(files).map((own): Batch => ({ files: own, env, isIsolated: own.every(isIsolated) })),
      // Without network namespaces, more than two files at once could collide.
      concurrency: hasNamespaces() ? concurrency : Math.min(2, concurrency),
    })),
  )
}

/** For files that are named on the command line. Each runs from source, in a process of its own. */
export function scheduleNamed(all: readonly string[], match: readonly string[]): Group {
  return inOrder(
    ...byClass(all).map(({ files, concurrency }) => ({
      steps: files.map((file): Batch => ({ files: [file], match, isIsolated: isIsolated(file) })),
      concurrency: Math.min(2, concurrency),
    })),
  )
}
