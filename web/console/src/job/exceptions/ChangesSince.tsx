import { Link } from 'react-router'

import type { Run } from '../../api/client'
import { useGet } from '../../api/queries'
import { diff } from '../code/diff'
import { readable } from '../code/readable'
import { sectionLink } from '../tabs'
import { useText } from '../text'

/** Whether the job file changed since another run. */
export function ChangesSince({ job, run }: { job: string; run: Run }) {
  const t = useText()
  const { data } = useGet('/jobs/{job}/config', { params: { path: { job }, query: { compare: run.job_id } } })
  if (!data) return null
  const changed = data.previous === null ? 0 : diff(readable(data.previous, data.format), readable(data.text, data.format)).filter(change => change.kind !== 'same').length
  if (!changed) return <p className="dim">{t('noChanges')}</p>
  return (
    <p className="dim">
      {t('linesChanged', { count: changed })} <Link to={sectionLink('config', `compare=${run.job_id}`)}>{t('viewChanges')}</Link>
    </p>
  )
}
