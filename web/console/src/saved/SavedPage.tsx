import { Link, useParams } from 'react-router'

import { Page } from '../shell/Page'
import { SavedActions, SavedFacts } from './Controls'
import { useSaved } from './saved'
import { useText } from './text'
import Settings from './Settings'

/** A saved job apart from its runs, of which it may have none. */
export function Component() {
  const t = useText()
  const { name = '' } = useParams()
  const { data, isPlaceholderData } = useSaved(name)
  const job = isPlaceholderData ? undefined : data
  return (
    <Page title={name} above={[{ title: t('jobs'), to: '/jobs' }]}>
      <div className="head">
        <div>
          <div className="row">
            <h1 translate="no">{name}</h1>
            {job && (job.last_job_id ? <Link to={`/jobs/${job.last_job_id}`}>{t('lastRun')}</Link> : <span className="tag">{t('notRun')}</span>)}
          </div>
          {job && <SavedFacts job={job} />}
        </div>
        {job && <SavedActions job={job} />}
      </div>
      <Settings key={name} name={name} />
    </Page>
  )
}
