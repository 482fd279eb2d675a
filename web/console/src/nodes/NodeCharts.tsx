import type { Node } from '../api/client'
import { useGet } from '../api/queries'
import { Chart } from '../charts/Chart'
import type { ChartProps } from '../charts/types'
import { Failure } from '../components/Blank'
import { useFormat } from '../i18n/format'
import { useText } from './text'

/** CPU, memory and free disk space of a node in the last hour. */
export function NodeCharts({ node }: { node: Node }) {
  const t = useText()
  const format = useFormat()
  const { data, error, refetch } = useGet('/nodes/{node}/metrics', { params: { path: { node: node.addr }, query: { range: '1h' } } }, { every: 30_000 })
  if (!data) return error ? <Failure title={t('chartsFailed')} error={error} retry={() => void refetch()} /> : null
  const chart = (title: string, label: string, value: string, write: (n: number) => string, props?: Partial<ChartProps>) => {
    const values = data.values[value]
    if (!values) return null
    return (
      <section className="section">
        <header>
          <h2>{title}</h2>
        </header>
        <Chart label={label} times={values.map((_, i) => data.from_ms + i * data.step_ms)} lines={[{ name: title, values }]} write={write} height={108} sync="node" {...props} />
      </section>
    )
  }
  return (
    <div className="stack">
      {chart(t('cpu'), t('cpuChart'), 'cpu_ratio', format.percent, { max: 1 })}
      {chart(t('memory'), t('memoryChart'), 'mem_used_bytes', format.bytes, { max: node.mem_total_bytes ?? undefined })}
      {chart(t('freeDisk'), t('diskChart'), 'disk_free_bytes', format.bytes, { max: node.disk_total_bytes ?? undefined })}
    </div>
  )
}
