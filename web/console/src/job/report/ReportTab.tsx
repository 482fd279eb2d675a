import type { JobDetails } from '../../api/client'
import ComparisonsTab from '../comparisons/ComparisonsTab'
import TablesTab from '../tables/TablesTab'

/** The Report tab: the tables of a job, and how its targets compare with its sources. */
export default function ReportTab({ job }: { job: JobDetails }) {
  return (
    <>
      <TablesTab job={job} />
      <ComparisonsTab job={job} />
    </>
  )
}
