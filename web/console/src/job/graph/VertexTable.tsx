import { useMemo } from 'react'

import type { Graph, Vertex } from '../../api/client'
import { type Column, Table } from '../../components/Table'
import { useFormat } from '../../i18n/format'
import { useText } from '../text'
import { inputs, type Pipeline, queueFill } from './model'
import { TablesOf } from './VertexBox'

interface Row {
  vertex: Vertex
  pipeline: Pipeline
  hot: boolean
}

/** Everything in the graph, as a table. */
export function VertexTable({ graph }: { graph: Graph }) {
  const t = useText()
  const format = useFormat()
  const { live, pipelines, bottleneck } = graph
  const rows = pipelines.flatMap(pipeline => pipeline.vertices.map((vertex): Row => ({ vertex, pipeline, hot: vertex.vertex_id === bottleneck?.vertex_id })))
  const columns = useMemo((): Column<Row>[] => {
    const share = (ratio: number) => format.percent(ratio)
    return [
      { id: 'pipeline', title: t('pipelineTitle'), cell: r => r.pipeline.pipeline_id },
      { id: 'vertex', title: t('vertex'), cell: r => <span className="name" translate="no">{r.vertex.name}</span> },
      {
        id: 'tables',
        title: t('tableOrTopic'),
        className: 'dim nowrap wide',
        cell: r => (
          <span translate="no">
            <TablesOf vertex={r.vertex} />
          </span>
        ),
      },
      {
        id: 'input',
        title: t('input'),
        className: 'wide',
        cell: r => <span translate="no">{inputs(r.pipeline, r.vertex.vertex_id).map(v => v.name).join(', ') || '–'}</span>,
      },
      live
        ? { id: 'rate', title: t('rowsPerSTitle'), className: 'right', cell: r => <span className="live">{format.compact(r.vertex.rows_per_s)}</span> }
        : { id: 'rows', title: t('rowsTitle'), className: 'right', cell: r => format.number(r.vertex.rows_out) },
      {
        id: 'queue',
        title: t('inputQueue'),
        className: 'right wide',
        cell: r => {
          const fill = queueFill(r.pipeline, r.vertex.vertex_id)
          return fill === null ? '–' : share(fill)
        },
      },
      {
        id: 'busy',
        title: t('busy'),
        className: 'right',
        cell: r => <span className={r.hot ? 'waiting strong' : undefined}>{share(r.vertex.busy_ratio)}</span>,
      },
      { id: 'backpressured', title: t('backpressured'), className: 'right wide', cell: r => share(r.vertex.backpressured_ratio) },
      { id: 'idle', title: t('idle'), className: 'right wide', cell: r => share(r.vertex.idle_ratio) },
    ]
  }, [t, format, live])
  return <Table label={t('vertices')} columns={columns} rows={rows} id={r => String(r.vertex.vertex_id)} />
}
