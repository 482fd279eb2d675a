import { HourglassIcon, OctagonXIcon, RotateCcwIcon } from 'lucide-react'
import { Link } from 'react-router'

import type { JobDetails, TableStats } from '../../api/client'
import { RoleButton } from '../../components/RoleButton'
import { useFormat } from '../../i18n/format'
import { useText } from './text'

interface Props {
  job: JobDetails
  tables: readonly TableStats[]
  copyAgain?: (table: TableStats) => void
}

/** What keeps rows from arriving: a stall, and tables that have failed. */
export function Notes({ job, tables, copyAgain }: Props) {
  const t = useText()
  const format = useFormat()
  const failed = tables.filter(table => table.state === 'failed' && !table.resync_requested)
  return (
    <>
      {!!job.stalled_ms && (
        <div className="note waiting">
          <HourglassIcon className="i" aria-hidden />
          <div>
            <b className="strong">{t('stalled', { time: format.duration(job.stalled_ms) })}</b>
            <p>{t('stalledWhy')}</p>
          </div>
          <Link className="btn" to={{ hash: 'graph' }}>
            {t('viewGraph')}
          </Link>
        </div>
      )}
      {failed.map(table => (
        <div key={table.table_path} className="note failed">
          <OctagonXIcon className="i" aria-hidden />
          <div>
            <b className="strong">{t('tableFailed', { table: table.source_table ?? table.table_path })}</b>
            <p translate="no">{table.reason}</p>
          </div>
          {copyAgain && (
            <RoleButton needs="operator" className="primary" icon={RotateCcwIcon} onClick={() => copyAgain(table)}>
              {t('copyAgain')}
            </RoleButton>
          )}
        </div>
      ))}
    </>
  )
}
