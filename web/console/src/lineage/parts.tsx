import type { LineageJob, LineageTable } from '../api/client'
import { PluginIcon } from '../components/Plugins'
import { useSystemName } from '../components/Route'
import { Time } from '../components/Time'
import { useNow } from '../i18n/now'
import { savedPath } from '../saved/saved'
import { useText } from './text'

/** For so many milliseconds, a write counts as happening now. */
const recent = 10_000

/** The page of a job: the report of its last run, or the saved job if it has not run. */
export const pathOfJob = ({ job_id: id, job_name: name }: LineageJob) => (id ? `/jobs/${id}#report` : savedPath(name))

/** How many different jobs there are. One may be listed for several tables. */
export const countJobs = (jobs: readonly LineageJob[]) => new Set(jobs.map(pathOfJob)).size

/** Where a table is: its connection, or else its address. */
export function SystemOf({ table: { plugin, connection, system } }: { table: Pick<LineageTable, 'plugin' | 'connection' | 'system'> }) {
  const nameOf = useSystemName()
  return (
    <span className="route lineage-system" translate="no" title={system}>
      <PluginIcon name={plugin} />
      <span className="clip">{nameOf({ name: connection ?? system, plugin })}</span>
    </span>
  )
}

/** The time of a write, or "Now". */
export function WriteTime({ ms }: { ms: number }) {
  const t = useText()
  if (useNow() - ms >= recent) return <Time ms={ms} />
  return <time dateTime={new Date(ms).toISOString()}>{t('now')}</time>
}
