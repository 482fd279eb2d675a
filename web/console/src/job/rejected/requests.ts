import { useQuery } from '@tanstack/react-query'

import { api, type JobDetails, type Problem, type RejectedCause, type RejectedRequest } from '../../api/client'

/** Which rejected rows a request is about. */
export type Selection = Omit<RejectedRequest, 'action'>

/** Lists, retries or discards rejected rows. Without all_runs: false, they are those of all runs of the job. */
export async function actOnRejected(job: string, request: RejectedRequest) {
  const body = { all_runs: true, ...request }
  return (await api.POST('/jobs/{job}/rejected', { params: { path: { job } }, body })).data!
}

/** The causes of a job's open rows, each with its newest rows. Each request is audited, so only a new count repeats it. */
export function useCauses(job: JobDetails, limit: number, contains = '') {
  return useQuery<Awaited<ReturnType<typeof actOnRejected>>, Problem>({
    queryKey: ['rejected', job.job_id, job.open_rejected_rows, limit, contains],
    queryFn: () => actOnRejected(job.job_id, { action: 'list', by_cause: true, limit, contains }),
    staleTime: 0,
    gcTime: 0,
    refetchOnWindowFocus: false,
  })
}

/** The time of a cause's newest row. A request with this until_ms spares the rows that the user has not seen. */
export function newestOf(cause: RejectedCause): number {
  return Math.max(...cause.rows.map(row => row.at_ms))
}
