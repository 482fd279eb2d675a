import type { JobFile } from '../api/client'

/** A new file for a saved job, and the version from which it was made. */
export interface Proposal {
  name: string
  version: number
  file: Pick<JobFile, 'text' | 'format' | 'variables' | 'based_on'>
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

/** The page on which a run's schema changes are approved or ignored. */
export const schemaPath = (job: string) => `/jobs/${job}/schema`
