/** What each group of internet clients received. A run is as good as its worst-served group. Pure. */
import type { Outcome, Protocol } from './calls.ts'

/** Times are those of the machine's monotonic clock. */
export interface Failure {
  /** Part of the response had arrived. */
  readonly isCut: boolean
  /** The start of the user's previous visit. An outage since then may have broken its idle connection. */
  readonly previousMs: number
  readonly sentMs: number
  readonly doneMs: number
  readonly detail: string
}

export interface Score {
  readonly group: string
  readonly protocol: Protocol
  complete: number
  /** Requests that were sent again because they were unprocessed. */
  resent: number
  bytes: number
  longestMs: number
  readonly failures: Failure[]
}

interface SentRequest extends Pick<Failure, 'previousMs' | 'sentMs' | 'doneMs'> {
  readonly habit: string
  /** The size of the whole response body. */
  readonly bytes: number
  readonly mayResend: boolean
}

export function emptyScore(group: string, protocol: Protocol): Score {
  return { group, protocol, complete: 0, resent: 0, bytes: 0, longestMs: 0, failures: [] }
}

export function record(score: Score, request: SentRequest, outcome: Outcome): 'done' | 'resend' {
  const { previousMs, sentMs, doneMs, habit } = request
  const { bytes, error } = outcome
  score.bytes += bytes
  if (outcome.isUnprocessed === true && bytes === 0 && request.mayResend) {
    score.resent++
    return 'resend'
  }
  if (error === undefined && bytes === request.bytes) {
    score.complete++
    score.longestMs = Math.max(score.longestMs, doneMs - sentMs)
  } else {
    const detail = `${score.group}, ${score.protocol}, ${habit}: ${error ?? 'ended'}, ${bytes} of ${request.bytes} bytes`
    score.failures.push({
      isCut: bytes > 0 && error?.startsWith('status') !== true,
      previousMs,
      sentMs,
      doneMs,
      detail,
    })
  }
  return 'done'
}

/** A group that received nothing has lost everything. */
const lostShare = ({ complete, failures }: Score): number =>
  complete === 0 ? 1 : failures.length / (complete + failures.length)

export function isFlawless(scores: readonly Score[]): boolean {
  return scores.length > 0 && scores.every((score) => lostShare(score) === 0)
}

const cutOf = ({ failures }: Score): number => failures.filter(({ isCut }) => isCut).length
const failedOf = (score: Score): number => score.failures.length - cutOf(score)

export function scoreSummary(scores: readonly Score[]): string {
  const sum = (of: (score: Score) => number): number => scores.reduce((total, score) => total + of(score), 0)
  const counts = `${sum(failedOf)} failed, ${sum(cutOf)} cut, ${sum(({ complete }) => complete)} complete, ${sum(({ resent }) => resent)} sent again`
  if (isFlawless(scores)) return counts
  const worst = scores.reduce((a, b) => (lostShare(b) > lostShare(a) ? b : a))
  return `${counts}; the worst-served group (${worst.group}, ${worst.protocol}) lost ${(100 * lostShare(worst)).toFixed(1)} %`
}

export function scoreTable(scores: readonly Score[]): string {
  const rows = scores.map((score) => [
    score.group,
    score.protocol,
    score.complete,
    failedOf(score),
    cutOf(score),
    score.resent,
    (score.bytes / 1e6).toFixed(1),
    (score.longestMs / 1000).toFixed(1),
  ])
  return [['group', 'protocol', 'complete', 'failed', 'cut', 'sent again', 'MB', 'longest s'], ...rows]
    .map((row) => row.map((cell, at) => (at < 2 ? String(cell).padEnd(11) : String(cell).padStart(12))).join(''))
    .join('\n')
}
