import type { JobFile, SavedRequest } from '../api/client'

/** A new file for a saved job. */
export interface Proposal {
  name: string
  /** The version from which the file was made, or 0 if the job has only been submitted so far. */
  version: number
  file: Pick<JobFile, 'text' | 'format' | 'variables' | 'based_on'>
  /** The trigger and labels, if they are saved with the file. */
  settings?: Partial<SavedRequest>
  /** The earlier version whose file this is. Its secrets are restored with it. */
  restores?: number
  /** What the change does, if a button has made it for the user. */
  effect?: string
  /** The file is refused if a run would fail at a target. */
  requireReady?: boolean
  /** Called once the file is saved. */
  done?: () => void
}

/** The proposal that the review page shows. A file may have secrets, so it stays out of the URL and the browser's history. */
export const handed: { proposal?: Proposal } = {}

const reviewPath = (name: string) => `/saved/${encodeURIComponent(name)}/review`

/** Hands a proposal to the review page, and returns the page's path. */
export function propose(proposal: Proposal): string {
  handed.proposal = proposal
  return reviewPath(proposal.name)
}

/** The review of saving an earlier version as the next one. */
export const restorePath = (name: string, version: number) => `${reviewPath(name)}?restore=${version}`
