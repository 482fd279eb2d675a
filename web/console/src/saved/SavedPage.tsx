import { useQuery } from '@tanstack/react-query'
import { SearchXIcon } from 'lucide-react'
import { Link, useParams } from 'react-router'

import type { Problem, SavedDetails } from '../api/client'
import { get, keyOf, useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { PageGroup } from '../components/group'
import { Bones } from '../job/Bones'
import { Header } from '../job/Header'
import { JobTabs } from '../job/JobTabs'
import { ToRun } from '../job/ToRun'
import { Page } from '../shell/Page'
import { MissedPeriods } from './MissedPeriods'
import { useText } from './text'

/** Leads to the latest run of a saved job, and is the job's page while there is none. */
export function Component() {
  const t = useText()
  const { name = '' } = useParams()
  return (
    <Page title={name} above={[{ title: t('jobs'), to: '/jobs' }]}>
      <SavedJob key={name} name={name} />
    </Page>
  )
}

function SavedJob({ name }: { name: string }) {
  const t = useText()
  const init = { params: { path: { name } } }
  // An earlier answer could name the run before the one that has just been started.
  const saved = useQuery<SavedDetails, Problem>({
    queryKey: keyOf('/saved-jobs/{name}', init),
    queryFn: ({ signal }) => get('/saved-jobs/{name}', init, signal),
    refetchOnMount: 'always',
    refetchInterval: 3000,
  })
  const job = saved.isFetchedAfterMount ? saved.data : undefined
  const latest = job?.last_job_id ?? ''
  // A run without a status may be gone from the history, too.
  const old = useGet('/jobs/{job}', { params: { path: { job: latest } } }, { enabled: !!latest && !job?.last_status })
  if (saved.error?.status === 404) {
    return (
      <Empty title={t('noSavedJob', { job: name })} icon={SearchXIcon} page>
        <Link className="btn" to="/jobs">
          {t('allJobs')}
        </Link>
      </Empty>
    )
  }
  if (latest && (job?.last_status || old.data)) return <ToRun id={latest} keepsSearch />
  if (job && (!latest || old.error)) {
    return (
      <PageGroup value={job.group}>
        <Header saved={job} />
        <MissedPeriods name={name} />
        <JobTabs savedAs={name} />
      </PageGroup>
    )
  }
  return (
    <>
      <h1 className="sr">{name}</h1>
      {saved.error && <Failure title={t('loadFailed')} error={saved.error} retry={() => void saved.refetch()} />}
      {!saved.error && <Bones lines={4} />}
    </>
  )
}
