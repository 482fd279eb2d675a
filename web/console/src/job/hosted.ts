import type { JobDetails } from '../api/client'

/** Whether a job has a hosted sink, whose rows are not known to be written. */
export const handsOver = (job: JobDetails) => !!job.hosted?.some(plugin => plugin.kind === 'sink')
