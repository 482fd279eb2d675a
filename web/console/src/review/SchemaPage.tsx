import { useQuery } from '@tanstack/react-query'
import { CheckIcon } from 'lucide-react'
import { useState } from 'react'
import { Link, useParams } from 'react-router'

import type { Problem } from '../api/client'
import { get, useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { Flow } from '../components/Flow'
import { Route } from '../components/Route'
import { Time } from '../components/Time'
import { Bones } from '../job/Bones'
import { Page } from '../shell/Page'
import type { SchemaChange } from './schema'
import { SchemaDecision } from './SchemaDecision'
import { useText } from './text'
import { pinned } from './usePlan'

/** Approves or ignores the schema changes of a run's source tables. */
export function Component() {
  const t = useText()
  const { job: id = '' } = useParams()
  const params = { path: { job: id } }
  const details = useGet('/jobs/{job}', { params })
  const listed = useQuery<SchemaChange[], Problem>({
    queryKey: ['schema changes', id],
    queryFn: async () => (await get('/jobs/{job}/schema-changes', { params })).changes,
    ...pinned,
    placeholderData: undefined,
  })
  const [outdated, setOutdated] = useState(false)
  const job = details.isPlaceholderData ? undefined : details.data
  const changes = listed.data
  const error = listed.error ?? details.error
  const reload = () => Promise.all([listed.refetch(), details.refetch()])
  const above = [
    { title: t('jobs'), to: '/jobs' },
    { title: job?.job_name || id, to: `/jobs/${id}` },
  ]

  const content = () => {
    if (!job || !changes || listed.error) {
      return (
        <>
          <h1 className="sr">{t('review')}</h1>
          {error ? <Failure title={t('schemaFailed')} error={error} retry={() => void reload()} /> : <Bones lines={5} />}
        </>
      )
    }
    if (!changes.length) {
      return (
        <Empty title={t('noSchemaChanges')} icon={CheckIcon} page>
          <Link className="btn" to={`/jobs/${id}`}>
            {t('viewJob')}
          </Link>
        </Empty>
      )
    }
    const since = Math.min(...changes.map(change => change.since_ms))
    const header = (
      <span className="row">
        <Route job={job} />
        <span className="dim">{t.rich('detected', { time: <Time ms={since} /> })}</span>
      </span>
    )
    const showNewChanges = () => reload().then(() => setOutdated(true))
    return (
      <Flow layout="planning" header={header}>
        <SchemaDecision key={listed.dataUpdatedAt} {...{ job, changes, outdated, showNewChanges }} />
      </Flow>
    )
  }
  return (
    <Page title={t('review')} above={above}>
      {content()}
    </Page>
  )
}
