/** What the API does with several saved jobs at once. */
export type JobsAction = 'pause' | 'resume' | 'run' | 'label' | 'remove'

/** A job to which an action does not apply. */
export interface Skipped {
  name: string
  reason: string
  code?: string
}

const codes = [
  'not_saved',
  'manual',
  'paused',
  'not_paused',
  'other_pause',
  'running',
  'follows',
  'paused_continuous',
  'labeled',
  'not_reviewed',
  'group',
] as const
type Code = (typeof codes)[number]

/** The names of the skipped jobs for each reason that the console has words for, and the jobs with another reason. */
export function bySkipCode(skipped: readonly Skipped[]): { known: [Code, string[]][]; others: Skipped[] } {
  const namesOf = (code: Code) => skipped.filter(job => job.code === code).map(job => job.name)
  return {
    known: codes.map((code): [Code, string[]] => [code, namesOf(code)]).filter(([, names]) => names.length > 0),
    others: skipped.filter(job => !codes.includes(job.code as Code)),
  }
}
