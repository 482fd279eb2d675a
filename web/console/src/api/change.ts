import { useState } from 'react'

import { queries } from './queries'

/** Sends a change, and then reloads what the page shows. run resolves to whether it succeeded; otherwise error says why. */
export function useChange() {
  const [busy, setBusy] = useState(false)
  const [error, setError] = useState<string>()
  const run = async (change: () => Promise<unknown>): Promise<boolean> => {
    if (busy) return false
    setBusy(true)
    setError(undefined)
    try {
      await change()
      return true
    } catch (failed) {
      setError((failed as Error).message)
      return false
    } finally {
      setBusy(false)
      void queries.invalidateQueries({ predicate: query => query.queryKey[0] !== '/plugins' })
    }
  }
  return { run, busy, error }
}
