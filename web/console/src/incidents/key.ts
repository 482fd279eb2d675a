import type { Issue } from '../api/client'

/** Identifies an incident while its jobs change. */
export function keyOf(issue: Issue): string {
  const { code, side, connection } = issue.incident?.cause ?? {}
  return `${code} ${connection} ${issue.incident?.of_connection ? '' : side}`
}
