/** What is loaded when it is first wanted: dialogs, mostly. */
import { Suspense, useState, type ReactNode } from 'react'
import { ErrorBoundary } from './ErrorBoundary.tsx'

/** Once it is there it stays, so that it can give the focus back when it closes. */
export function Later({ wanted, children }: { readonly wanted: boolean; readonly children: ReactNode }) {
  const [isThere, setThere] = useState(wanted)
  if (wanted && !isThere) setThere(true)
  return (
    isThere && (
      <ErrorBoundary>
        <Suspense fallback={null}>{children}</Suspense>
      </ErrorBoundary>
    )
  )
}
