import { PlusIcon } from 'lucide-react'
import { Link, Navigate, useLocation } from 'react-router'

import { Tabs } from '../components/Tabs'
import { mayAct, useAccess } from '../shell/access'
import { Page } from '../shell/Page'
import { Runs } from './Runs'
import { Summaries } from './Summaries'
import { useText } from './text'

export function Component() {
  const t = useText()
  const { search, hash } = useLocation()
  const may = mayAct(useAccess().data, 'operator')
  if (!hash && /[?&](state|mode|connector|user|since|sort)=/.test(search)) return <Navigate to={{ search, hash: 'runs' }} replace /> // only runs have these filters
  return (
    <Page title={t('title')}>
      <div className="head">
        <div>
          <h1>{t('title')}</h1>
        </div>
        {may && (
          <div className="row">
            <Link className="btn" to="/submit">
              {t('submit')}
            </Link>
            <Link className="btn primary" to="/new">
              <PlusIcon className="i" aria-hidden />
              <span>{t('newJob')}</span>
            </Link>
          </div>
        )}
      </div>
      <Tabs
        label={t('title')}
        tabs={[
          { id: 'jobs', title: t('title'), content: () => <Summaries /> },
          { id: 'runs', title: t('runs'), content: () => <Runs /> },
        ]}
      />
    </Page>
  )
}
