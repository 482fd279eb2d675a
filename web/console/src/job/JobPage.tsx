import { SearchXIcon } from 'lucide-react'
import { useState } from 'react'
import { Link, useParams } from 'react-router'

import type { JobDetails, Problem } from '../api/client'
import { useLive } from '../api/live'
import { Empty, Failure } from '../components/Blank'
import { PageGroup } from '../components/group'
import { useSaved } from '../saved/saved'
import { Page } from '../shell/Page'
import { Bones } from './Bones'
import { Header } from './Header'
import { JobFacts } from './JobFacts'
import { JobTabs } from './JobTabs'
import { useText } from './text'
import { ToRun } from './ToRun'

/** The page of a job, with one of its runs. */
export function Component() {
  const { job = '' } = useParams()
  return <JobPage key={job} id={job} />
}

function JobPage({ id }: { id: string }) {
  const t = useText()
  const { data: job, error, refetch } = useLive(`job:${id}`)
  return (
    <Page title={job?.job_name ?? id} above={[{ title: t('jobs'), to: '/jobs' }]}>
      {job ? <Run job={job} /> : <NoRun id={id} error={error} retry={() => void refetch()} />}
    </Page>
  )
}

function Run({ job }: { job: JobDetails }) {
  const { data } = useSaved(job.saved_as)
  const saved = job.saved_as ? data : undefined
  // A requested start may have to wait for the end of this run. The page then moves on to the new one.
  const [replaced, setReplaced] = useState(false)
  const isLatest = saved?.last_job_id === job.job_id
  if (isLatest && replaced !== !!saved.start_pending) setReplaced(!replaced)
  if (replaced && saved?.last_job_id && !isLatest) return <ToRun id={saved.last_job_id} />
  return (
    <PageGroup value={job.group}>
      <Header job={job} saved={saved} />
      {job.state === 'running' && <JobFacts job={job} />}
      <JobTabs job={job} savedAs={job.saved_as} />
    </PageGroup>
  )
}

function NoRun({ id, error, retry }: { id: string; error: Problem | null; retry: () => void }) {
  const t = useText()
  if (error?.status === 404) {
    return (
      <Empty title={t('noJob', { id })} icon={SearchXIcon} page>
        <p>{t('noJobWhy')}</p>
        <Link className="btn" to="/jobs">
          {t('allJobs')}
        </Link>
      </Empty>
    )
  }
  return (
    <>
      <h1 className="sr">{t('job')}</h1>
      {error ? <Failure title={t('jobFailed')} error={error} retry={retry} /> : <Bones lines={4} />}
    </>
  )
}
