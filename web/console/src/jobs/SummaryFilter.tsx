import { ListFilterIcon, XIcon } from 'lucide-react'
import { useCallback, useState } from 'react'
import { Link } from 'react-router'

import type { Answer } from '../api/queries'
import { useFormat } from '../i18n/format'
import { SearchField } from '../job/SearchField'
import { given, type SummaryFilters } from './summaryList'
import { useText } from './text'

const groups = ['all', 'attention', 'running', 'paused', 'unsaved'] as const
const triggers = ['continuous', 'schedule', 'after', 'manual'] as const
const sides = ['connection', 'reads', 'writes'] as const

/** The value of an option of the list of connections, whose names have no spaces. */
const valueOf = (side: (typeof sides)[number], name: string) => (side === 'connection' ? name : `${side} ${name}`)

function filterOf(value: string): Partial<SummaryFilters> {
  const [, side = 'connection', name = ''] = /^(?:(reads|writes) )?(.*)$/.exec(value) ?? []
  return { [side]: name }
}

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
  const [open, setOpen] = useState(false) // only a phone hides the lists
  const search = useCallback((q: string) => change({ q, cursor: '' }), [change])
  const linkTo = (show: string) => ({ search: new URLSearchParams(given({ ...filters, show, cursor: '' })).toString() })
  const select = (name: 'trigger' | 'label', options: readonly (readonly [value: string, text: string])[]) => (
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
  // One list sets one of the sides. A link may have further filters, which can only be removed.
  const side = sides.find(name => filters[name])
  const further = ([...sides, 'cause', 'pause'] as const).filter(name => filters[name] && name !== side)
  const narrowed = [filters.trigger, filters.label, side].filter(Boolean).length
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
      <div className={open ? 'filters open' : 'filters'}>
        <SearchField label={t('searchJobs')} value={filters.q} search={search} />
        <button className="btn more-filters" aria-expanded={open} onClick={() => setOpen(!open)}>
          <ListFilterIcon className="i" aria-hidden />
          <span>{t('filters')}</span>
          {narrowed > 0 && <b>{narrowed}</b>}
        </button>
        {select('trigger', triggerOptions)}
        {select('label', named(list?.labels, filters.label))}
        <select
          className="input auto by-connection"
          aria-label={t('connection')}
          value={side ? valueOf(side, filters[side]) : ''}
          onChange={e => change({ connection: '', reads: '', writes: '', cursor: '', ...filterOf(e.target.value) })}
        >
          <option value="">{t('any_connection')}</option>
          {sides.flatMap(of =>
            named(list?.connections, filters[of]).map(([name]) => (
              <option key={valueOf(of, name)} value={valueOf(of, name)}>
                {of === 'connection' ? name : t(`only_${of}`, { name })}
              </option>
            )),
          )}
        </select>
        {further.map(name => (
          <button key={name} className="btn" title={t('removeFilter')} onClick={() => change({ [name]: '', cursor: '' })}>
            <span>{name === 'connection' ? filters.connection : t(`only_${name}`, { name: filters[name] })}</span>
            <XIcon className="i" aria-hidden />
          </button>
        ))}
      </div>
    </>
  )
}
