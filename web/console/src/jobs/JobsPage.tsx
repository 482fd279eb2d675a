import { Navigate, useLocation } from 'react-router'

import { NewJobButton } from '../components/NewJobButton'
import { Tabs } from '../components/Tabs'
import { useFormat } from '../i18n/format'
import { Page } from '../shell/Page'
import { Runs } from './Runs'
import { Summaries } from './Summaries'
import { useSummaries } from './summaryList'
import { useText } from './text'

/** The filters that only the list of runs has. */
const runFilters = /[?&](state|mode|connector|user|since|sort)=/

export function Component() {
  const t = useText()
  const format = useFormat()
  const { search, hash } = useLocation()
  const { data } = useSummaries()
  if (!hash && runFilters.test(search)) return <Navigate to={{ search, hash: 'runs' }} replace />
  const badge = (count = 0) => count > 0 && <span className="badge">{format.number(count)}</span>
  return (
    <Page title={t('title')}>
      <div className="head jobs-head">
        <div>
          <h1>{t('title')}</h1>
        </div>
        <NewJobButton />
      </div>
      <Tabs
        label={t('title')}
        tabs={[
          { id: 'jobs', title: t('title'), badge: badge(data?.all_jobs), content: () => <Summaries /> },
          { id: 'runs', title: t('runs'), badge: badge(data?.all_runs), content: () => <Runs /> },
        ]}
      />
    </Page>
  )
}
