import { useState } from 'react'

import { useGet } from '../api/queries'
import { Chart } from '../charts/Chart'
import { Failure } from '../components/Blank'
import { Choice } from '../components/Choice'
import { useFormat } from '../i18n/format'
import { useEventMark } from './marks'
import { useText } from './text'

/** Rows read and written, now and over time. */
export function Throughput({ read, written }: { read: number; written: number }) {
  const t = useText()
  const format = useFormat()
  const mark = useEventMark()
  const [range, setRange] = useState<'1h' | '6h' | '24h'>('1h')
  const { data, error, refetch } = useGet('/metrics', { params: { query: { range } } }, { every: range === '1h' ? 15000 : 60000 })
  const steps = data?.values.sink_rows_per_s?.length ?? 0
  return (
    <section className="section">
      <header>
        <h2>{t('throughput')}</h2>
        <Choice
          label={t('range')}
          value={range}
          choose={setRange}
          options={[
            ['1h', t('hour')],
            ['6h', t('hours6')],
            ['24h', t('hours24')],
          ]}
        />
      </header>
      <div className="duo">
        <Rate value={read} text={t('rowsRead')} color="c1" />
        <Rate value={written} text={t('rowsWritten')} color="c2" dash="6 3" />
      </div>
      {data ? (
        <Chart
          label={t('chart')}
          height={132}
          times={Array.from({ length: steps }, (_, i) => data.from_ms + i * data.step_ms)}
          lines={[
            { name: t('read'), values: data.values.source_rows_per_s ?? [] },
            { name: t('written'), values: data.values.sink_rows_per_s ?? [] },
          ]}
          marks={data.marks.map(mark)}
          write={rows => t('rate', { rows: format.number(rows) })}
          axis={format.axis}
        />
      ) : error ? (
        <Failure title={t('chartFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <span className="bone block" style={{ height: 132 }} />
      )}
    </section>
  )
}

function Rate({ value, text, color, dash }: { value: number; text: string; color: string; dash?: string }) {
  const format = useFormat()
  return (
    <div>
      <b className="num">{format.number(value)}</b>
      <span>
        <svg viewBox="0 0 18 8" aria-hidden="true">
          <path d="M0 4H18" stroke={`var(--${color})`} strokeWidth="2" strokeDasharray={dash} />
        </svg>
        <span>{text}</span>
      </span>
    </div>
  )
}
