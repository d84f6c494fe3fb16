/** The state of a button's request: whether it is running, and the error of the last run. */
import { useState } from 'react'

/** `run` never rejects: what `work` throws becomes `failure`. */
export function useAction(): { busy: boolean; failure: unknown; run: (work: () => Promise<void>) => Promise<void> } {
  const [busy, setBusy] = useState(false)
  const [failure, setFailure] = useState<unknown>()
  const run = async (work: () => Promise<void>): Promise<void> => {
    setBusy(true)
    setFailure(undefined)
    try {
      await work()
    } catch (error) {
      setFailure(error)
    } finally {
      setBusy(false)
    }
  }
  return { busy, failure, run }
}
