import './job.css'

import { SearchXIcon } from 'lucide-react'
import { lazy, Suspense } from 'react'
import { Link, useParams } from 'react-router'

import type { JobDetails } from '../api/client'
import { useLive } from '../api/live'
import { Empty, Failure } from '../components/Blank'
import { type Tab, Tabs } from '../components/Tabs'
import { useFormat } from '../i18n/format'
import { Page } from '../shell/Page'
import { Bones } from './Bones'
import { Header } from './Header'
import { JobFacts } from './JobFacts'
import { useText } from './text'

// Each tab loads when it is opened, with the libraries that only it needs.
const GraphTab = lazy(() => import('./graph/GraphTab'))
const TablesTab = lazy(() => import('./tables/TablesTab'))
const RejectedTab = lazy(() => import('./rejected/RejectedTab'))
const MetricsTab = lazy(() => import('./metrics/MetricsTab'))
const CheckpointsTab = lazy(() => import('./checkpoints/CheckpointsTab'))
const ExceptionsTab = lazy(() => import('./exceptions/ExceptionsTab'))
const FailedTab = lazy(() => import('./exceptions/FailedTab'))
const LogsTab = lazy(() => import('./LogsTab'))
const ConfigTab = lazy(() => import('./config/ConfigTab'))
const ComparisonsTab = lazy(() => import('./comparisons/ComparisonsTab'))
const Settings = lazy(() => import('../saved/Settings'))
const RunsTab = lazy(() => import('./runs/RunsTab'))

export function Component() {
  const { job = '' } = useParams()
  return <JobPage key={job} id={job} />
}

function JobPage({ id }: { id: string }) {
  const t = useText()
  const { data: job, error, refetch } = useLive(`job:${id}`)
  return (
    <Page title={job?.job_name ?? id} above={[{ title: t('jobs'), to: '/jobs' }]}>
      {!job && <h1 className="sr">{t('job')}</h1>}
      {job ? (
        <>
          <Header job={job} />
          {job.state !== 'failed' && <JobFacts job={job} />}
          <JobTabs job={job} />
        </>
      ) : error?.status === 404 ? (
        <Empty title={t('noJob', { id })} icon={SearchXIcon} page>
          <p>{t('noJobWhy')}</p>
          <Link className="btn" to="/jobs">
            {t('allJobs')}
          </Link>
        </Empty>
      ) : error ? (
        <Failure title={t('jobFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <Bones lines={4} />
      )}
    </Page>
  )
}

function JobTabs({ job }: { job: JobDetails }) {
  const t = useText()
  const { number } = useFormat()
  const failed = job.state === 'failed'
  const tab = (id: string, title: string, content: () => React.ReactNode, badge?: React.ReactNode): Tab => ({
    id,
    title,
    badge,
    content: () => <Suspense fallback={<Bones lines={5} />}>{content()}</Suspense>,
  })
  const count = (n: number, className = '') => n > 0 && <span className={`badge ${className}`}>{number(n)}</span>
  const exceptions = tab(
    'exceptions',
    t('exceptions'),
    () => (failed ? <FailedTab job={job} /> : <ExceptionsTab job={job} />),
    count(job.exceptions, failed ? 'failed' : ''),
  )
  const graph = tab('graph', t('graph'), () => <GraphTab job={job} />)
  const tables = tab('tables', t('tables'), () => <TablesTab job={job} />)
  const checkpoints = !!job.checkpoint_interval_ms || job.checkpoint_ms !== null || job.job_mode === 'STREAMING'
  return (
    <Tabs
      label={t('job')}
      tabs={[
        ...(failed ? [exceptions] : []),
        ...(job.tables > 1 ? [tables, graph] : [graph, tables]),
        ...(job.rejected_rows > 0 || failed || job.saved_as ? [tab('rejected', t('rejectedRows'), () => <RejectedTab job={job} />)] : []),
        tab('metrics', t('metrics'), () => <MetricsTab job={job} />),
        ...(checkpoints ? [tab('checkpoints', t('checkpoints'), () => <CheckpointsTab job={job} />)] : []),
        ...(failed ? [] : [exceptions]),
        tab('logs', t('logs'), () => <LogsTab job={job} />),
        tab('config', t('config'), () => <ConfigTab job={job} />),
        tab('comparisons', t('comparisons'), () => <ComparisonsTab job={job} />),
        tab('runs', t('runs'), () => <RunsTab job={job} />, count(job.runs)),
        ...(job.saved_as ? [tab('settings', t('settings'), () => <Settings name={job.saved_as ?? ''} />)] : []),
      ]}
    />
  )
}
