import { SearchIcon } from 'lucide-react'

import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { Page } from '../shell/Page'
import { EventTable } from './EventTable'
import { Export } from './Export'
import { useEventList } from './list'
import { queryOf } from './query'
import { useText } from './text'

export function Component() {
  const t = useText()
  const [filters, change] = useFilters(['q', 'type', 'since', 'severity'])
  const query = queryOf(filters)
  const { events, total, more, error, retry, fresh, showFresh, loading } = useEventList(query)
  return (
    <Page title={t('events')}>
      <div className="head">
        <div>
          <h1>{t('events')}</h1>
        </div>
        <Export query={query} />
      </div>
      <div className="filters">
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input
            className="input"
            type="search"
            placeholder={t('searchHint')}
            aria-label={t('searchEvents')}
            value={filters.q}
            onChange={e => change({ q: e.target.value })}
            data-search
          />
        </div>
        <select className="input auto" aria-label={t('type')} value={filters.type} onChange={e => change({ type: e.target.value })}>
          <option value="">{t('allTypes')}</option>
          <option value="changes">{t('changes')}</option>
          <option value="jobs">{t('jobs')}</option>
          <option value="nodes">{t('nodes')}</option>
          <option value="access">{t('access')}</option>
          <option value="queries">{t('queries')}</option>
        </select>
        <select className="input auto" aria-label={t('range')} value={filters.since} onChange={e => change({ since: e.target.value })}>
          <option value="1h">{t('hour')}</option>
          <option value="">{t('day')}</option>
          <option value="30d">{t('month')}</option>
          <option value="all">{t('ever')}</option>
        </select>
        <label className="check">
          <input type="checkbox" checked={filters.severity === 'warning'} onChange={e => change({ severity: e.target.checked ? 'warning' : '' })} />
          <span>{t('problemsOnly')}</span>
        </label>
        {fresh > 0 && (
          <button className="btn small push" onClick={showFresh}>
            {t('newEvents', { count: fresh })}
          </button>
        )}
      </div>
      {events && events.length > 0 && (
        <>
          <EventTable events={events} />
          <div className="pager">
            <span className="num">{t('shown', { shown: events.length, all: total })}</span>
            {more && (
              <button className="btn small" onClick={more} disabled={loading}>
                {t('showMore')}
              </button>
            )}
          </div>
        </>
      )}
      {events?.length === 0 && (
        <Empty title={t('none')}>
          <p>{t('noneHint')}</p>
          <button className="btn" onClick={() => change({ q: '', type: '', since: '', severity: '' })}>
            {t('clear')}
          </button>
        </Empty>
      )}
      {!events && error && <Failure title={t('failed')} error={error} retry={retry} />}
    </Page>
  )
}
