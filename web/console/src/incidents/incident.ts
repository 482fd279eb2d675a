import type { Incident, Issue } from '../api/client'

/** Jobs to continue, after a connection has been corrected if one is named. */
export interface Repair {
  connection?: string
  /** The server has rejected the login of the connection. */
  login?: boolean
  jobs: string[]
}

/** The jobs that an incident counts. */
export const jobsOf = (issue: Issue) => [issue.job_name ?? '', ...(issue.same_cause ?? [])]

/** The jobs about which the user learns what continuing does: also the paused ones, which are skipped. None if no job is saved. */
export function toContinue(issue: Issue): string[] {
  const { idle = 0, running = 0, paused = [] } = issue.incident ?? {}
  return idle + running > 0 ? [...new Set([...jobsOf(issue), ...paused])] : []
}

/** The key of an incident's title. */
export function titleOf({ cause, of_connection: ofConnection, tested_ms: tested }: Incident) {
  if (tested) return 'worksAgain'
  if (ofConnection && cause.code === 'login_rejected') return 'cannotSignIn'
  if (ofConnection && cause.code === 'unreachable') return 'cannotReach'
  if (ofConnection) return 'cannotConnect'
  if (cause.side === 'source') return cause.connection ? 'cannotRead' : 'cannotReadSource'
  if (cause.side === 'sink') return cause.connection ? 'cannotWrite' : 'cannotWriteTarget'
  return 'failSince'
}
