import { TriangleAlertIcon } from 'lucide-react'
import { Link } from 'react-router'

import type { JobDetails, ReportLine, ReportSummary, TableStats } from '../../api/client'
import { Status } from '../../components/Status'
import { type Column, Table } from '../../components/Table'
import { useFormat } from '../../i18n/format'
import { handsOver } from '../hosted'
import { TableState } from '../tables/columns'
import { CopyAgainButton } from '../tables/CopyAgain'
import { useText } from './text'

type Counts = ReportSummary['total']

/** A table, the sum of the tables that are not listed, or the total. */
interface Row {
  id: string
  counts: Counts
  line?: ReportLine
}

interface Props {
  job: JobDetails
  summary: ReportSummary
  /** Lists all tables. */
  expand: () => void
  copyAgain?: (table: TableStats) => void
}

/** The counts of each table, and how its target compares. */
export function Lines({ job, summary, expand, copyAgain }: Props) {
  const t = useText()
  const format = useFormat()
  const rows: Row[] = summary.lines.map(line => ({ id: line.id, counts: line, line }))
  if (summary.more) rows.push({ id: 'rest', counts: summary.rest })
  rows.push({ id: 'total', counts: summary.total })

  const name = ({ id, line }: Row) => {
    if (line) return <Name line={line} />
    if (id === 'total') return <span className="report-total">{t('total')}</span>
    return (
      <button type="button" className="report-more" onClick={expand}>
        {t('moreTables', { count: summary.more })}
      </button>
    )
  }
  const count = (id: keyof Counts, shown = ''): Column<Row> => ({
    id,
    title: t(id),
    className: `right ${shown}`,
    cell: ({ counts }) => <Count value={counts[id]} toProblems={id === 'rejected'} />,
  })
  const explained = (id: 'replaced' | 'deleted'): Column<Row> => ({
    ...count(id, 'wide'),
    head: <abbr title={t(`${id}Means`)}>{t(id)}</abbr>,
  })
  const lag = ({ line }: Row) => line?.live?.lag_ms !== undefined && format.duration(line.live.lag_ms)
  const columns: (Column<Row> | false | undefined)[] = [
    { id: 'source', title: t('source'), cell: name },
    { id: 'target', title: t('target'), className: 'dim wide2', cell: ({ line }) => line && <Target line={line} /> },
    count('read', 'wide'),
    summary.total.filtered > 0 && count('filtered', 'wide'),
    { ...count('written'), title: t(handsOver(job) ? 'handedOver' : 'written') },
    count('rejected'),
    explained('replaced'),
    summary.total.deleted > 0 && explained('deleted'),
    count('in_target', 'wide'),
    { id: 'verdict', title: t('comparison'), className: 'report-gap nowrap', cell: ({ line }) => line && <Result line={line} /> },
    job.state === 'running' && { id: 'lag', title: t('lag'), className: 'right wide dim nowrap', cell: lag },
    copyAgain && {
      id: 'actions',
      title: t('actions'),
      untitled: true,
      className: 'right nowrap',
      cell: ({ line }) => line?.live && <CopyAgainButton table={line.live} ask={copyAgain} />,
    },
  ]
  return <Table label={t('lines')} className="receipt" columns={columns.filter(c => !!c)} rows={rows} id={row => row.id} />
}

function Name({ line }: { line: ReportLine }) {
  return (
    <Link className="name" to={`/tables?q=${encodeURIComponent(line.source_table)}`} translate="no">
      {line.source_table}
    </Link>
  )
}

function Target({ line }: { line: ReportLine }) {
  return <span translate="no">{line.target_table || '–'}</span>
}

function Count({ value, toProblems }: { value: number | null; toProblems: boolean }) {
  const { number } = useFormat()
  if (!value) return <span className="faint">{value ?? '–'}</span>
  if (!toProblems) return number(value)
  return (
    <Link className="waiting strong" to={{ hash: 'problems' }}>
      {number(value)}
    </Link>
  )
}

/** The verdict, and what an earlier comparison found if the line has no result of its own. */
function Result({ line }: { line: ReportLine }) {
  const t = useText()
  const { compared, live } = line
  // Only tables that follow changes have state_since_ms, and other reasons to be out of sync.
  const differedLast = live?.state === 'out_of_sync' && !live.state_since_ms
  return (
    <>
      <Verdict line={line} />
      {!compared && live?.differed_before && <span className="subline dim">{t('differedBefore')}</span>}
      {!compared && differedLast && <span className="subline dim">{t('differedLast')}</span>}
    </>
  )
}

const calmVerdicts = ['rows_match', 'counts_match', 'counts_differ', 'partly_compared'] as const

/** The worst that is known about a table. */
function Verdict({ line }: { line: ReportLine }) {
  const t = useText()
  const warning = (text: string) => (
    <Status state="waiting" icon={TriangleAlertIcon}>
      {text}
    </Status>
  )
  const { compared, live } = line
  if (compared && line.verdict === 'rows_differ') {
    const others = compared.changed + compared.extra
    return warning(others ? t('differ', { count: compared.missing + others }) : t('missing', { rows: compared.missing }))
  }
  const needsCopy = live?.state === 'failed' || live?.state === 'out_of_sync' || live?.resync_requested
  if (live && needsCopy) return <TableState table={live} />
  if (line.rejected && line.verdict !== 'rows_match') return warning(t('notWritten', { rows: line.rejected }))
  if (line.differences) {
    return (
      <button type="button" className="report-link" onClick={() => document.getElementById('differences')?.focus()}>
        {t('differenceCount', { count: line.differences })}
      </button>
    )
  }
  return (
    <span className="dim" title={line.note}>
      {t(calmVerdicts.find(verdict => verdict === line.verdict) ?? 'not_compared')}
    </span>
  )
}
