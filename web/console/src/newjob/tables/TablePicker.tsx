import './tables.css'

import { useMemo, useState } from 'react'

import type { CatalogTable } from '../../api/client'
import { Bones } from '../../job/Bones'
import { listTables, matching } from './choices'
import { Estimate, FailedCheck, PrimaryKey, TableSearch } from './TableFacts'
import { type Selection, TableList } from './TableList'
import { useText } from './text'

interface Props extends Selection {
  /** The tables that the job does not read yet; useCatalog returns all tables. Undefined while they load. */
  tables?: readonly CatalogTable[]
  /** The list is incomplete. */
  more?: boolean
}

/** Chooses tables to add to a job, in a dialog. */
export function TablePicker({ tables, more, ...selection }: Props) {
  const t = useText()
  const [search, setSearch] = useState('')
  const listed = useMemo(() => listTables(tables ?? []), [tables])
  if (!tables) return <Bones lines={4} />
  if (!tables.length) return <p>{t('noTables')}</p>
  return (
    <div className="table-picker">
      <TableSearch placeholder={t('searchOthers', { count: tables.length })} value={search} change={setSearch} />
      {more && <p className="waiting">{t('more')}</p>}
      <div className="table-picker-rows">
        <TableList
          tables={matching(listed, search)}
          {...selection}
          head={
            <>
              <th>{t('table')}</th>
              <th className="right">{t('estimate')}</th>
              <th className="wide">{t('key')}</th>
              <th>
                <span className="sr">{t('check')}</span>
              </th>
            </>
          }
          rows={(table, tick) => (
            <tr>
              {tick}
              <td className="source-table" translate="no">
                <span className={table.problem?.blocks ? 'faint' : undefined}>{table.label}</span>
              </td>
              <td className="right">
                <Estimate table={table} />
              </td>
              <td className="wide">
                <PrimaryKey table={table} />
              </td>
              <td>
                <FailedCheck table={table} />
              </td>
            </tr>
          )}
        />
      </div>
    </div>
  )
}
