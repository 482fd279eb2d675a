import './submit.css'

import { LockIcon } from 'lucide-react'
import { useState } from 'react'
import { Link, useSearchParams } from 'react-router'

import { Empty } from '../components/Blank'
import { mayAct, useAccess } from '../shell/access'
import { Page } from '../shell/Page'
import { BeginJob } from './BeginJob'
import { OpenJob } from './OpenJob'
import { OpenSaved } from './OpenSaved'
import { useText } from './text'
import { Workbench } from './Workbench'

/** Writes, tries and submits a job file. */
export function Component() {
  const t = useText()
  const { data: access } = useAccess()
  const [query] = useSearchParams()
  const [round, setRound] = useState(0)
  const [edited, saved, source, sink] = ['job', 'saved', 'source', 'sink'].map(name => query.get(name) ?? undefined)
  return (
    <Page title={t('title')}>
      {mayAct(access, 'operator') ? (
        edited ? (
          <OpenJob id={edited} />
        ) : saved ? (
          <OpenSaved name={saved} />
        ) : source || sink ? (
          <BeginJob source={source} sink={sink} />
        ) : (
          <Workbench key={round} restart={() => setRound(round + 1)} />
        )
      ) : (
        <Empty title={t('requires')} icon={LockIcon} page>
          <p>{t('requiresHint', { role: access?.user?.role ?? '' })}</p>
          <Link className="btn" to="/overview">
            {t('openOverview')}
          </Link>
        </Empty>
      )}
    </Page>
  )
}
