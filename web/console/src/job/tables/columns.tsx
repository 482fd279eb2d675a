import { ActivityIcon, ClockIcon, TriangleAlertIcon } from 'lucide-react'
import { useMemo } from 'react'

import type { TableStats } from '../../api/client'
import { Status } from '../../components/Status'
import type { Column } from '../../components/Table'
import { Time } from '../../components/Time'
import { useFormat } from '../../i18n/format'
import { CopyAgainButton } from './CopyAgain'
import { Progress } from './Progress'
import { useText } from './text'

const looks = {
  failed: { state: 'failed' },
  out_of_sync: { state: 'waiting', icon: TriangleAlertIcon },
  copying: { state: 'running' },
  waiting: { state: 'canceled', icon: ClockIcon },
  following: { state: 'finished', icon: ActivityIcon },
  done: { state: 'finished' },
} as const

/** The states of a table, problems first. */
export const tableStates = Object.keys(looks) as (keyof typeof looks)[]

interface Options {
  running: boolean
  copying: boolean
  streaming: boolean
  verified: boolean
  handedOver: boolean
  /** Only for tables that can be copied again. */
  copyAgain?: (table: TableStats) => void
}

/** The columns that say something about a job in its present phase. */
export function useColumns({ running, copying, streaming, verified, handedOver, copyAgain }: Options): Column<TableStats>[] {
  const t = useText()
  const format = useFormat()
  return useMemo(() => {
    const count = (id: 'source_rows' | 'sink_rows' | 'rows_per_s' | 'inserts' | 'updates' | 'deletes', title: string, shown = 'wide'): Column<TableStats> => ({
      id,
      title,
      className: `right ${shown}`,
      cell: row => format.number(row[id]),
    })
    const all: (Column<TableStats> | false | undefined)[] = [
      { id: 'state', title: t('state'), cell: row => <TableState table={row} /> },
      { id: 'source', title: t('source'), cell: row => <Source table={row} /> },
      { id: 'target', title: t('target'), className: 'wide dim', cell: row => <span translate="no">{row.target_tables?.join(', ') ?? '–'}</span> },
      copying && { id: 'snapshot', title: t('snapshot'), className: 'wide dim nowrap', cell: row => <Progress table={row} /> },
      ...(copying ? [] : streaming ? (['inserts', 'updates', 'deletes'] as const).map(kind => count(kind, t(kind), 'wide2')) : [count('source_rows', t('read'))]),
      count('sink_rows', t(handedOver ? 'handedOver' : 'written'), ''),
      running ? count('rows_per_s', t('rate')) : { id: 'size', title: t('size'), className: 'right wide', cell: row => format.bytes(row.sink_bytes || row.source_bytes) },
      running && streaming && { id: 'lag', title: t('lag'), className: 'right wide nowrap', cell: row => (typeof row.lag_ms === 'number' ? format.duration(row.lag_ms) : '–') },
      { id: 'rejected', title: t('rejected'), className: 'right wide', cell: row => <span className={row.rejected_rows ? 'waiting strong' : undefined}>{format.number(row.rejected_rows)}</span> },
      verified && { id: 'equal', title: t('equal'), className: 'wide dim nowrap', cell: row => (row.equal_ms ? <Time ms={row.equal_ms} /> : '–') },
      copyAgain && {
        id: 'actions',
        title: t('actions'),
        untitled: true,
        className: 'right nowrap',
        cell: row => <CopyAgainButton table={row} ask={copyAgain} />,
      },
    ]
    return all.filter(column => !!column)
  }, [t, format, running, copying, streaming, verified, handedOver, copyAgain])
}

/** The state of a table: icon, word and color. */
export function TableState({ table }: { table: TableStats }) {
  const t = useText()
  const state = tableStates.find(s => s === table.state)
  if (table.resync_requested) return <Status {...looks.waiting}>{t('requested')}</Status>
  return state ? <Status {...looks[state]}>{t(state)}</Status> : '–'
}

function Source({ table }: { table: TableStats }) {
  return (
    <>
      <span className="name" translate="no">
        {table.source_table ?? table.table_path}
      </span>
      {table.reason && <span className="subline dim">{table.reason}</span>}
    </>
  )
}
