import { useCallback } from 'react'
import { Link } from 'react-router'

import type { Answer } from '../api/queries'
import { useFormat } from '../i18n/format'
import { SearchField } from '../job/SearchField'
import { given, type SummaryFilters } from './summaryList'
import { useText } from './text'

const groups = ['all', 'attention', 'running', 'paused', 'unsaved'] as const
const triggers = ['continuous', 'schedule', 'after', 'manual'] as const

interface Props {
  /** Undefined: still loading. */
  list: Answer<'/job-summaries'> | undefined
  filters: SummaryFilters
  change: (changes: Partial<SummaryFilters>) => void
}

/** Narrows the list of jobs by status, text, trigger, label and connection. Each change leads to the first page. */
export function SummaryFilter({ list, filters, change }: Props) {
  const t = useText()
  const format = useFormat()
  const search = useCallback((q: string) => change({ q, cursor: '' }), [change])
  const linkTo = (show: string) => ({ search: new URLSearchParams(given({ ...filters, show, cursor: '' })).toString() })
  const select = (name: 'trigger' | 'label' | 'connection', options: readonly (readonly [value: string, text: string])[]) => (
    <select
      className={`input auto ${name === 'trigger' ? 'by-trigger' : ''}`}
      aria-label={t(name)}
      value={filters[name]}
      onChange={e => change({ [name]: e.target.value, cursor: '' })}
    >
      <option value="">{t(`any_${name}`)}</option>
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  )
  // A link may name a label or a connection that no job has any more.
  const named = (names: readonly string[] | undefined, chosen: string) =>
    [...new Set([...(names ?? []), chosen])].filter(Boolean).map(name => [name, name] as const)
  const triggerOptions = triggers.map(trigger => [trigger, t(trigger)] as const)
  return (
    <>
      <nav className="pills" aria-label={t('state')}>
        {groups.map(group => (
          <Link key={group} to={linkTo(group === 'all' ? '' : group)} replace aria-current={(filters.show || 'all') === group || undefined}>
            <span>{t(group)}</span>
            {list && <b>{format.number(list.counts[group] ?? 0)}</b>}
          </Link>
        ))}
      </nav>
      <div className="filters">
        <SearchField label={t('searchJobs')} value={filters.q} search={search} />
        {select('trigger', triggerOptions)}
        {select('label', named(list?.labels, filters.label))}
        {select('connection', named(list?.connections, filters.connection))}
      </div>
    </>
  )
}
