/** The timeouts of a probe that opens a TCP connection. */
import { healthMessages } from '../../../../messages/en/health.ts'
import type { Message } from '../../../../messages/message.ts'
import type { Attempt, ProbeTarget } from './target.ts'

/** Fails the attempt when its connect timeout or its total timeout passes. @param describe explains the latter */
export function startTimeouts(
  one: Pick<Attempt, 'setTimeout' | 'end'>,
  { timeoutMs, connectTimeoutMs = timeoutMs }: Pick<ProbeTarget, 'timeoutMs' | 'connectTimeoutMs'>,
  isConnected: () => boolean,
  describe: () => Message,
): void {
  const expire = (): void => one.end(false, describe())
  if (connectTimeoutMs >= timeoutMs) return one.setTimeout(expire, timeoutMs)
  one.setTimeout(() => {
    if (isConnected()) one.setTimeout(expire, timeoutMs - connectTimeoutMs)
    else one.end(false, healthMessages.connectTimeout({ ms: connectTimeoutMs }))
  }, connectTimeoutMs)
}
