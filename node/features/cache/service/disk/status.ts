/** The state of the disk tier, for the API and the metrics. */
import type { Page } from '../../../../observe/metrics/metrics.ts'
import { Phase, Signal } from '../../filter/disk/protocol.ts'
import { Control, Counter } from '../../filter/store/blocks.ts'
import { diskStates } from '../../values.ts'
import type { OpenDisk } from './open-disk.ts'

const figures = ['maxBytes', 'usedBytes', 'indexBytes', 'entries', 'hits', 'evictions', 'skipped', 'errors'] as const

export interface DiskStatus extends Record<(typeof figures)[number], number> {
  state: (typeof diskStates)[number]
  error: string
}

/** @param failure why there is no `disk` */
export function statusOf(disk: OpenDisk | undefined, maxBytes: number, failure: string): DiskStatus {
  if (disk === undefined) return readDiskStatus({ maxBytes, error: failure })
  const { blocks } = disk.entries
  const { usedBytes, evictions, writeErrors, error } = disk.status
  return {
    state: stateOf(disk),
    error,
    maxBytes,
    usedBytes,
    indexBytes: blocks.words[Control.used]! * blocks.blockBytes,
    entries: blocks.words[Control.entries]!,
    hits: blocks.total(Counter.hits),
    evictions,
    skipped: blocks.total(Counter.bypasses),
    errors: writeErrors + (Atomics.load(disk.memory.signals, Signal.readErrors) >>> 0),
  }
}

function stateOf({ status, isStalled, phase }: OpenDisk): DiskStatus['state'] {
  if (status.error !== '') return 'unavailable'
  if (isStalled) return 'stalled'
  if (phase !== Phase.ready) return 'loading'
  return status.isFull ? 'full' : 'ready'
}

/** Completes a status, which may come from a node of another version. */
export function readDiskStatus(given: Partial<DiskStatus>): DiskStatus {
  const numbers = Object.fromEntries(figures.map((name) => [name, Number(given[name]) || 0]))
  const state = diskStates.find((known) => known === given.state) ?? 'unavailable'
  return { ...numbers, state, error: given.error ?? '' } as DiskStatus
}

export function addDiskMetrics(page: Page, status: DiskStatus): void {
  page.gauge(
    'haechi_cache_disk_state',
    'State of the disk cache: 1 for the current one.',
    diskStates.map((state) => [{ state }, Number(state === status.state)]),
  )
  page.gauge('haechi_cache_disk_max_bytes', 'Size limit of the disk cache.', status.maxBytes)
  page.gauge('haechi_cache_disk_used_bytes', 'Size of the files of the disk cache.', status.usedBytes)
  page.gauge('haechi_cache_disk_index_bytes', 'Memory that the index of the disk cache occupies.', status.indexBytes)
  page.gauge('haechi_cache_disk_entries', 'Responses on disk.', status.entries)
  page.counter('haechi_cache_disk_hits_total', 'Fresh responses served from disk.', status.hits)
  page.counter('haechi_cache_disk_evictions_total', 'Responses removed from disk to make room.', status.evictions)
  page.counter(
    'haechi_cache_disk_skipped_total',
    'Responses not written because the disk was slow or full.',
    status.skipped,
  )
  page.counter(
    'haechi_cache_disk_errors_total',
    'Failed writes, and reads that failed, timed out or were corrupt.',
    status.errors,
  )
}
