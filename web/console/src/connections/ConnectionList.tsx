import { SearchIcon } from 'lucide-react'

import type { ConnectionView } from '../api/client'
import { Empty } from '../components/Blank'
import { useFilters } from '../components/filters'
import { type Column, Table } from '../components/Table'
import { statuses, statusOf } from './status'
import { productOf, systemOf } from './systems'
import { useText } from './text'

interface Props {
  /** Undefined while they are loading. */
  connections?: readonly ConnectionView[]
  columns: readonly Column<ConnectionView>[]
}

/** The connections that match the filters in the URL, the failing ones first. */
export function ConnectionList({ connections, columns }: Props) {
  const t = useText()
  const [{ q, system }, filter] = useFilters(['q', 'system'])
  const systems = [...new Set(connections?.map(systemOf))].sort()
  const rows = connections
    ?.filter(c => `${c.name} ${c.address}`.toLowerCase().includes(q.toLowerCase()))
    .filter(c => !system || systemOf(c) === system)
    .sort((a, b) => statuses.indexOf(statusOf(a)) - statuses.indexOf(statusOf(b)))
  return (
    <div>
      <div className="filters">
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input className="input" placeholder={t('search')} aria-label={t('search')} data-search value={q} onChange={e => filter({ q: e.target.value })} />
        </div>
        <select className="input auto" aria-label={t('system')} value={system} onChange={e => filter({ system: e.target.value })}>
          <option value="">{t('anySystem')}</option>
          {systems.map(name => (
            <option key={name} value={name}>
              {productOf(name)}
            </option>
          ))}
        </select>
      </div>
      <Table
        label={t('title')}
        columns={columns}
        rows={rows}
        id={c => c.name}
        empty={
          <Empty title={t('noMatch')}>
            <button type="button" className="btn" onClick={() => filter({ q: '', system: '' })}>
              {t('clearFilters')}
            </button>
          </Empty>
        }
      />
    </div>
  )
}
