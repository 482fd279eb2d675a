import type { JobDetails } from '../../api/client'
import ExceptionsTab from '../exceptions/ExceptionsTab'
import FailedTab from '../exceptions/FailedTab'
import RejectedTab from '../rejected/RejectedTab'

/** The Problems tab: the exceptions of a run, then the rejected rows of the job. */
export default function ProblemsTab({ job }: { job: JobDetails }) {
  return (
    <>
      {job.state === 'failed' ? <FailedTab job={job} /> : <ExceptionsTab job={job} />}
      <RejectedTab job={job} />
    </>
  )
}
