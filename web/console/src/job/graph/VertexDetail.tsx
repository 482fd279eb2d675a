import { useState } from 'react'
import { Link } from 'react-router'

import type { Vertex } from '../../api/client'
import { referencePath } from '../../connectors/path'
import { useFormat } from '../../i18n/format'
import { NodeLink } from '../NodeLink'
import { useText } from '../text'
import type { Pipeline } from './model'
import { queueFill } from './model'
import { kinds, LoadBar } from './VertexBox'

const page = 12
const someTables = 6

/** What a vertex does, on each node. */
export function VertexDetail({ vertex, pipeline, live }: { vertex: Vertex; pipeline: Pipeline; live: boolean }) {
  const t = useText()
  const format = useFormat()
  const [from, setFrom] = useState(0)
  const queue = queueFill(pipeline, vertex.vertex_id)
  const subtasks = vertex.subtasks.slice(from, from + page)
  return (
    <section>
      <header>
        <h3 translate="no">
          <Link className="plain" to={referencePath(vertex.kind, vertex.plugin_name)}>
            {vertex.name}
          </Link>
        </h3>
        <span className="dim">{t(kinds[vertex.kind] ?? 'transform')}</span>
      </header>
      <LoadBar vertex={vertex} />
      <dl className="pairs">
        <dt>
          <span className="swatch b" />
          {t('busy')}
        </dt>
        <dd>{format.percent(vertex.busy_ratio)}</dd>
        <dt>
          <span className="swatch p" />
          {t('backpressured')}
        </dt>
        <dd>{format.percent(vertex.backpressured_ratio)}</dd>
        <dt>
          <span className="swatch d" />
          {t('idle')}
        </dt>
        <dd>{format.percent(vertex.idle_ratio)}</dd>
      </dl>
      <dl className="pairs ruled">
        {queue !== null && live && (
          <>
            <dt>{t('inputQueue')}</dt>
            <dd>{t('full', { share: format.percent(queue) })}</dd>
          </>
        )}
        {vertex.kind !== 'source' && (
          <>
            <dt>{t('rowsIn')}</dt>
            <dd>{format.number(vertex.rows_in)}</dd>
          </>
        )}
        <dt>{t(vertex.kind === 'sink' ? 'rowsWritten' : 'rowsOut')}</dt>
        <dd>{format.number(vertex.rows_out)}</dd>
        {vertex.lag_ms !== undefined && (
          <>
            <dt>{t('lag')}</dt>
            <dd>{format.duration(vertex.lag_ms)}</dd>
          </>
        )}
        {vertex.tables.length > 0 && (
          <>
            <dt>{vertex.tables.length > 1 ? t('tables') : t('table')}</dt>
            <dd className="table-names" translate="no">
              {vertex.tables.slice(0, someTables).map(table => (
                <span key={table}>{table}</span>
              ))}
              {vertex.tables.length > someTables && <span className="dim">{t('moreTables', { count: vertex.tables.length - someTables })}</span>}
            </dd>
          </>
        )}
      </dl>
      {subtasks.length > 0 && (
        <table className="compact">
          <thead>
            <tr>
              <th>{t('subtask')}</th>
              <th>{t('node')}</th>
              {live && <th className="right">{t('rowsPerSTitle')}</th>}
              <th className="right">{t('busy')}</th>
            </tr>
          </thead>
          <tbody>
            {subtasks.map(s => (
              <tr key={s.subtask_index}>
                <td>{s.subtask_index}</td>
                <td>
                  <NodeLink addr={s.node} />
                </td>
                {live && <td className="right">{format.compact(s.rows_per_s)}</td>}
                <td className="right">{format.percent(s.busy_ratio)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {vertex.subtasks.length > page && (
        <div className="row">
          <button type="button" className="btn small" disabled={from === 0} onClick={() => setFrom(from - page)}>
            {t('previous')}
          </button>
          <button type="button" className="btn small" disabled={from + page >= vertex.subtasks.length} onClick={() => setFrom(from + page)}>
            {t('next')}
          </button>
          <span className="dim num">{t('range', { from: from + 1, to: Math.min(from + page, vertex.subtasks.length), total: vertex.subtasks.length })}</span>
        </div>
      )}
    </section>
  )
}
