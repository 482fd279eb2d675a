import './overview.css'

import { lazy, Suspense } from 'react'
import { Link } from 'react-router'

import type { Overview } from '../api/client'
import { useLive } from '../api/live'
import { Failure } from '../components/Blank'
import { NewJobButton } from '../components/NewJobButton'
import { EventText } from '../events/EventText'
import { useFormat } from '../i18n/format'
import { Page } from '../shell/Page'
import { Busiest } from './Busiest'
import { Freshness } from './Freshness'
import { Issues } from './Issues'
import { MiniNodes } from './MiniNodes'
import { RecentRuns } from './RecentRuns'
import { useText } from './text'
import { Throughput } from './Throughput'

// Only a cluster without jobs needs it.
const FirstJob = lazy(() => import('./FirstJob'))

export function Component() {
  const t = useText()
  const { data, error, refetch } = useLive('overview')
  return (
    <Page title={t('title')}>
      <Suspense fallback={<Bones />}>
        {data ? (
          data.any_jobs ? (
            <Summary of={data} />
          ) : (
            <FirstJob nodes={data.nodes} />
          )
        ) : error ? (
          <Failure title={t('failedToLoad')} error={error} retry={() => void refetch()} />
        ) : (
          <Bones />
        )}
      </Suspense>
    </Page>
  )
}

function Summary({ of }: { of: Overview }) {
  const t = useText()
  const running = of.counts.running ?? 0
  return (
    <>
      <div className="head">
        <div>
          <h1>
            {t(of.issue_count ? 'headlineIssues' : 'headline', {
              running: running || of.issue_count ? t('jobsRunning', { count: running }) : t('noneRunning'),
              issues: of.issue_count ? t('issues', { count: of.issue_count }) : t('noIssues'),
            })}
          </h1>
        </div>
        <NewJobButton />
      </div>
      <Issues issues={of.issues} more={of.more_issues ?? []} all={of.issue_count} nodes={of.nodes} now={of.at_ms} />
      <div className="cols">
        <div className="stack">
          {!!of.freshness?.length && <Freshness jobs={of.freshness} />}
          {of.busiest.length > 0 && <Busiest jobs={of.busiest} />}
          <Throughput read={of.source_rows_per_s} written={of.sink_rows_per_s} />
        </div>
        <div className="stack">
          <MiniNodes nodes={of.nodes} now={of.at_ms} />
          <RecentRuns hours={of.hours} />
          {of.events.length > 0 && <Events events={of.events} />}
        </div>
      </div>
    </>
  )
}

/** The issues explain a failure in plain words, and the Events page has its error. */
function withoutError(event: Overview['events'][number]) {
  return event.event_type === 'job_failed' ? { ...event, message: '' } : event
}

function Events({ events }: { events: Overview['events'] }) {
  const t = useText()
  const format = useFormat()
  return (
    <section className="section">
      <header>
        <h2>{t('events')}</h2>
        <Link className="more" to="/events">
          {t('allEvents')}
        </Link>
      </header>
      <ol className="events with-links">
        {events.slice(0, 4).map(event => (
          <li key={event.event_id}>
            <time dateTime={new Date(event.at_ms).toISOString()} title={format.exact(event.at_ms)}>
              {format.clock(event.at_ms)}
            </time>
            <span>
              <EventText event={withoutError(event)} />
            </span>
          </li>
        ))}
      </ol>
    </section>
  )
}

/** Placeholders in the shape of the page. */
function Bones() {
  return (
    <div aria-busy="true">
      <div className="head">
        <span className="bone" style={{ width: 260, height: 18 }} />
      </div>
      <div className="cols">
        <div className="stack">
          {[196, 240].map(height => (
            <span key={height} className="bone block" style={{ height }} />
          ))}
        </div>
        <div className="stack">
          {[140, 112, 120].map(height => (
            <span key={height} className="bone block" style={{ height }} />
          ))}
        </div>
      </div>
    </div>
  )
}
