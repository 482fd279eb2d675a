import { FileCodeIcon } from 'lucide-react'
import type { ReactNode } from 'react'

import type { Guided } from '../../api/client'
import { changedTables, choiceOf, type ListedTable, matching } from './choices'
import type { CustomPart } from './saved'
import { useSummary } from './summary'
import { Estimate, FailedCheck, Missing, TableSearch } from './TableFacts'
import { type Selection, TableList } from './TableList'
import { useText } from './text'

interface Props extends Selection {
  job: Guided
  original?: Guided
  tables: readonly ListedTable[]
  search: string
  setSearch: (text: string) => void
  custom: ReadonlyMap<string, CustomPart[]>
  /** The schema or folder of the targets. */
  prefix: string
  opened: ListedTable
  open: (table: ListedTable) => void
}

/** The narrow list beside the panel: each table with a summary of its choice, and how it differs from the saved version. */
export function ShapedTables({ job, original, tables, custom, prefix, opened, open, search, setSearch, ...selection }: Props) {
  const t = useText()
  const summaryOf = useSummary()
  const changes = original && changedTables(job, original)

  const rows = (table: ListedTable, tick: ReactNode) => {
    const change = changes?.get(table.name)
    const plugin = custom.get(table.name)?.[0]?.plugin
    const summary = summaryOf(choiceOf(job, table.name), prefix) || (plugin && t('transform', { plugin }))
    return (
      <tr className={table === opened ? 'on' : undefined}>
        {tick}
        <td className="source-table">
          <button type="button" translate="no" aria-current={table === opened || undefined} onClick={() => open(table)}>
            {table.label}
          </button>
          {summary && <span className="subline dim">{summary}</span>}
          <span className="subline">
            <FailedCheck table={table} />
            {table.unlisted && <Missing table={table} source={job.source} />}
          </span>
        </td>
        <td className="right">
          <div className="table-marks">
            {change && <span className="tag table-change">{t(change)}</span>}
            {!change && plugin && (
              <span className="tag">
                <FileCodeIcon className="i" aria-hidden />
                {t('inFile')}
              </span>
            )}
            <span className="dim">
              <Estimate table={table} />
            </span>
          </div>
        </td>
      </tr>
    )
  }

  return (
    <div className="shape-tables">
      <TableSearch placeholder={t('searchAmong', { count: tables.length })} value={search} change={setSearch} />
      <TableList
        tables={matching(tables, search)}
        {...selection}
        rows={rows}
        head={
          <>
            <th>{t('table')}</th>
            <th className="right">{t('estimate')}</th>
          </>
        }
      />
    </div>
  )
}
