import './alerts.css'

import { BellIcon, BellRingIcon } from 'lucide-react'
import { useMemo } from 'react'
import { Link } from 'react-router'

import type { Alert } from '../api/client'
import { useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { Status } from '../components/Status'
import { type Column, Table } from '../components/Table'
import { Age, Time } from '../components/Time'
import { useFormat } from '../i18n/format'
import { Page } from '../shell/Page'
import { Channels } from './Channels'
import type { RuleKind } from './ruleKinds'
import { AddRule, Rules } from './Rules'
import { useText } from './text'

export function Component() {
  const t = useText()
  const columns = useColumns()
  const { data, error, refetch } = useGet('/alerts', undefined, { every: 2000 })
  const firing = data?.alerts.filter(a => !a.resolved_ms) ?? []
  return (
    <Page title={t('title')}>
      <div className="head">
        <h1>{firing.length ? t('headline', { count: firing.length }) : t('title')}</h1>
        <AddRule />
      </div>
      {error && !data && <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />}
      <div className="cols">
        <div className="stack">
          <section className="section">
            <header>
              <h2>{t('recent')}</h2>
            </header>
            <Table
              label={t('recent')}
              columns={columns}
              rows={data && [...firing, ...data.alerts.filter(a => a.resolved_ms).slice(0, 10)]}
              id={a => a.id}
              empty={
                <Empty title={t('none')} icon={BellIcon}>
                  {!data?.channels.length && <p>{t('nobody')}</p>}
                </Empty>
              }
            />
          </section>
          {data?.rules.length !== 0 && (
            <section className="section">
              <header>
                <h2>{t('rules')}</h2>
              </header>
              <Rules />
            </section>
          )}
        </div>
        <Channels channels={data?.channels ?? []} />
      </div>
    </Page>
  )
}

function useColumns(): Column<Alert>[] {
  const t = useText()
  const format = useFormat()
  return useMemo(
    () => [
      {
        id: 'status',
        title: t('status'),
        cell: a => (
          <Status state={a.resolved_ms ? 'finished' : 'failed'} icon={a.resolved_ms ? undefined : BellRingIcon}>
            {t(a.resolved_ms ? 'resolved' : 'firing')}
          </Status>
        ),
      },
      {
        id: 'alert',
        title: t('alert'),
        cell: a => (
          <>
            <Link className="name" to={a.job_id ? `/jobs/${a.job_id}` : a.kind === 'node_lost' ? '/nodes' : `/jobs?q=${encodeURIComponent(a.subject)}`}>
              {t('about', { kind: t(a.kind as RuleKind), subject: a.subject })}
            </Link>
            <span className="subline dim">{a.cause}</span>
          </>
        ),
      },
      { id: 'since', title: t('since'), className: 'wide nowrap dim', cell: a => <Time ms={a.fired_ms} /> },
      { id: 'duration', title: t('duration'), className: 'wide right nowrap dim', cell: a => (a.resolved_ms ? format.duration(a.resolved_ms - a.fired_ms) : <Age since={a.fired_ms} />) },
    ],
    [t, format],
  )
}
