import type { JobDetails, Series, Vertex } from '../../api/client'
import { useGet } from '../../api/queries'
import { Chart } from '../../charts/Chart'
import type { Line } from '../../charts/types'
import { Keys } from '../../charts/Keys'
import { Empty, Failure } from '../../components/Blank'
import { Choice } from '../../components/Choice'
import { useFilters } from '../../components/filters'
import { useFormat } from '../../i18n/format'
import { Bones } from '../Bones'
import { Checkpoints } from '../checkpoints/Checkpoints'
import { kinds } from '../graph/VertexBox'
import { useMarks } from '../marks'
import { useText } from '../text'

const ranges = ['15m', '1h', '6h', '24h'] as const
type Range = (typeof ranges)[number]

/** The charts of a run, then its checkpoints. */
export function Metrics({ job }: { job: JobDetails }) {
  const t = useText()
  const [{ range }, change] = useFilters(['range'])
  const chosen = ranges.find(r => r === range) ?? '1h'
  const path = { job: job.job_id }
  const metrics = useGet('/jobs/{job}/metrics', { params: { path, query: { range: chosen } } }, { every: job.state === 'running' && 15_000 })
  const graph = useGet('/jobs/{job}/graph', { params: { path } })
  const vertices = graph.data?.pipelines.flatMap(p => p.vertices) ?? []
  const hasCheckpoints = !!job.checkpoint_interval_ms || job.checkpoint_ms !== null || job.job_mode === 'STREAMING'
  return (
    <>
      <div className="list-bar merged" id="metrics">
        <h2>{t('metrics')}</h2>
        <Choice<Range> label={t('timeRange')} value={chosen} choose={value => change({ range: value === '1h' ? '' : value })} options={ranges.map(r => [r, t(`range_${r}`)] as const)} />
      </div>
      {metrics.data ? (
        <Charts series={metrics.data} vertices={vertices} ended={job.finished_ms !== null} />
      ) : metrics.error ? (
        <Failure title={t('metricsFailed')} error={metrics.error} retry={() => void metrics.refetch()} />
      ) : (
        <Bones lines={6} />
      )}
      {hasCheckpoints && (
        <>
          <h2 className="merged" id="checkpoints">
            {t('checkpoints')}
          </h2>
          <Checkpoints job={job} />
        </>
      )}
    </>
  )
}

function Charts({ series, vertices, ended }: { series: Series; vertices: readonly Vertex[]; ended: boolean }) {
  const t = useText()
  const format = useFormat()
  const marks = useMarks(series.marks)
  const { values, from_ms: from, step_ms: step } = series
  const count = Math.max(0, ...Object.values(values).map(v => v.length))
  const times = Array.from({ length: count }, (_, i) => from + i * step)
  const line = (name: string, value: string): Line[] => (values[value]?.some(v => v !== null) ? [{ name, values: values[value] }] : [])
  // A name is followed by the kind or the table if several vertices have it.
  const nameOf = (id: number) => {
    const vertex = vertices.find(v => v.vertex_id === id)
    if (!vertex) return String(id)
    const namesakes = vertices.filter(v => v.name === vertex.name && v !== vertex)
    if (!namesakes.length) return vertex.name
    const sharesKind = namesakes.some(v => v.kind === vertex.kind)
    return t('vertexOf', { name: vertex.name, table: sharesKind ? (vertex.tables[0] ?? String(id)) : t(kinds[vertex.kind] ?? 'transform') })
  }
  const ofVertices = (value: string) =>
    Object.keys(values)
      .filter(key => key.startsWith(`${value}.`))
      .flatMap(key => line(nameOf(Number(key.slice(value.length + 1))), key))
      .slice(0, 4)
  const rate = (n: number) => t('rowsPerSOf', { rows: format.compact(n) })
  const bytes = (n: number) => t('perSecond', { rate: format.bytes(n) })
  const charts = [
    { title: t('throughput'), lines: [...line(t('read'), 'source_rows_per_s'), ...line(t('written'), 'sink_rows_per_s')], write: rate, axis: format.axis },
    { title: t('lag'), lines: line(t('lag'), 'lag_ms'), write: format.duration, milliseconds: true },
    { title: t('dataRate'), lines: [...line(t('read'), 'source_bytes_per_s'), ...line(t('written'), 'sink_bytes_per_s')], write: bytes, axis: format.bytes },
    { title: t('busyTime'), lines: ofVertices('busy_ratio'), write: format.percent, max: 1 },
    { title: t('backpressuredTime'), lines: ofVertices('backpressured_ratio'), write: format.percent, max: 1 },
    { title: t('inputQueue'), lines: ofVertices('queue_fill_ratio'), write: format.percent, max: 1 },
  ].filter(chart => chart.lines.length)
  if (!charts.length) return <Empty title={t('noMetrics')}>{t('noMetricsWhy')}</Empty>
  const hasLine = charts.some(chart => chart.lines.some(one => one.values.filter(value => value !== null).length > 1))
  if (ended && !hasLine) return <p className="dim">{t('tooShort')}</p>
  return (
    <div className="grid3">
      {charts.map(({ title, lines, ...chart }) => (
        <section className="section" key={title}>
          <header>
            <h3>{title}</h3>
          </header>
          <Chart label={title} lines={lines} times={times} marks={marks} sync="metrics" {...chart} />
          {lines.length > 1 && <Keys lines={lines} />}
        </section>
      ))}
    </div>
  )
}
