import { type ReactNode, useMemo, useState } from 'react'

import type { Catalog, Guided } from '../../api/client'
import { choiceOf, type ListedTable, matching } from './choices'
import { useSummary } from './summary'
import { Estimate, FailedCheck, Fix, PrimaryKey, TableSearch } from './TableFacts'
import { type Selection, TableList } from './TableList'
import { useText } from './text'

interface Props extends Selection {
  job: Guided
  catalog: Catalog
  tables: readonly ListedTable[]
  search: string
  setSearch: (text: string) => void
  /** Opens the panel of a table, if the source has one. */
  open?: (table: ListedTable) => void
  checkAgain: () => void
}

const views = ['all', 'selected', 'problems'] as const
/** So many problems show their fix without a click. */
const openFixes = 2

/** The tables of New job with their checks, problems first. */
export function CheckedTables({ job, catalog, tables, open, checkAgain, search, setSearch, ...selection }: Props) {
  const t = useText()
  const summaryOf = useSummary()
  const [view, setView] = useState<(typeof views)[number]>('all')
  const [schema, setSchema] = useState('')
  const [unfolded, setUnfolded] = useState<readonly string[]>([])
  const sorted = useMemo(() => tables.toSorted((a, b) => severity(b) - severity(a)), [tables])
  const schemas = useMemo(() => [...new Set(tables.flatMap(table => table.schema ?? []))].sort(), [tables])
  const selected = new Set(selection.chosen)
  const lists = {
    all: sorted,
    selected: sorted.filter(table => selected.has(table.name)),
    problems: sorted.filter(table => table.problem),
  }
  const shown = matching(lists[view], search).filter(table => !schema || table.schema === schema)

  const rows = (table: ListedTable, tick: ReactNode) => {
    const hasFix = !!table.problem?.statement
    const showsFix = hasFix && (unfolded.includes(table.name) || lists.problems.indexOf(table) < openFixes)
    const summary = summaryOf(choiceOf(job, table.name), '')
    return (
      <>
        <tr>
          {tick}
          <td className="source-table">
            <TableName table={table} open={open} />
            {summary && <span className="subline dim">{summary}</span>}
          </td>
          <td className="right wide">
            <Estimate table={table} />
          </td>
          <td className="wide">
            <PrimaryKey table={table} />
          </td>
          <td>
            <div className="table-check">
              <FailedCheck table={table} />
              {catalog.checked && !table.problem && <span className="dim">{t('ready')}</span>}
              {hasFix && !showsFix && (
                <button type="button" className="show-fix" onClick={() => setUnfolded([...unfolded, table.name])}>
                  {t('showFix')}
                </button>
              )}
            </div>
          </td>
        </tr>
        {showsFix && (
          <tr className="fix-row">
            <td />
            <td colSpan={4}>
              <Fix table={table} source={job.source} checkAgain={checkAgain} />
            </td>
          </tr>
        )}
      </>
    )
  }

  return (
    <>
      <div className="tables-bar">
        <div className="tables-views" role="group" aria-label={t('show')}>
          {views.map(name => (
            <button key={name} type="button" aria-pressed={name === view} onClick={() => setView(name)}>
              {t(name)} <b>{lists[name].length}</b>
            </button>
          ))}
        </div>
        <TableSearch placeholder={t('search')} value={search} change={setSearch} />
        {schemas.length > 1 && (
          <select className="input auto" aria-label={t('schema')} value={schema} onChange={e => setSchema(e.target.value)}>
            <option value="">{t('allSchemas')}</option>
            {schemas.map(name => (
              <option key={name} value={name}>
                {t('oneSchema', { schema: name })}
              </option>
            ))}
          </select>
        )}
      </div>
      <TableList
        className="checked-tables"
        tables={shown}
        {...selection}
        rows={rows}
        head={
          <>
            <th>{t('table')}</th>
            <th className="right wide">{t('estimate')}</th>
            <th className="wide">{t('primaryKey')}</th>
            <th>{t('check')}</th>
          </>
        }
      />
    </>
  )
}

function severity({ problem }: ListedTable): number {
  return Number(!!problem) + Number(!!problem?.blocks)
}

function TableName({ table, open }: Pick<Props, 'open'> & { table: ListedTable }) {
  if (!open || table.problem?.blocks) {
    return (
      <span className={table.problem?.blocks ? 'faint' : undefined} translate="no">
        {table.label}
      </span>
    )
  }
  return (
    <button type="button" translate="no" onClick={() => open(table)}>
      {table.label}
    </button>
  )
}
