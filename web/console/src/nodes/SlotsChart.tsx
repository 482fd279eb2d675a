import type { Node } from '../api/client'
import { useGet } from '../api/queries'
import { Chart } from '../charts/Chart'
import type { Line } from '../charts/types'
import { Keys } from '../charts/Keys'
import { Failure } from '../components/Blank'
import { useFormat } from '../i18n/format'
import { useText } from './text'

/** Slots in use over the last day, and how many there are if that is fixed. */
export function SlotsChart({ nodes }: { nodes: Node[] }) {
  const t = useText()
  const format = useFormat()
  const { data, error, refetch } = useGet('/metrics', { params: { query: { range: '24h' } } }, { every: 60_000 })
  const used = data?.values.slots_used ?? []
  const total = nodes.every(n => n.slots) ? nodes.reduce((sum, n) => sum + (n.state === 'online' ? n.slots : 0), 0) : 0
  const lines: Line[] = [{ name: t('usedLine'), values: used, color: 'c1' }]
  if (total) lines.push({ name: t('totalLine'), values: used.map(() => total), color: 'c6' })
  return (
    <section className="section">
      <header>
        <h2>{t('slots')}</h2>
        {total > 0 && <Keys lines={lines} />}
        <span className="dim">{t('day')}</span>
      </header>
      {data && <Chart label={t('slotsChart')} times={used.map((_, i) => data.from_ms + i * data.step_ms)} lines={lines} write={format.number} height={190} />}
      {!data && (error ? <Failure title={t('chartsFailed')} error={error} retry={() => void refetch()} /> : <div style={{ height: 190 }} />)}
    </section>
  )
}
