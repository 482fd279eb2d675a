import { BracesIcon, FunnelIcon } from 'lucide-react'
import { memo } from 'react'

import type { Vertex } from '../../api/client'
import { PluginIcon } from '../../components/Plugins'
import { useFormat } from '../../i18n/format'
import { useText } from '../text'
import { common, type Load, mostly } from './model'

interface Props {
  vertex: Vertex
  /** False: the job has ended, so rows are counted instead of rows per second. */
  live: boolean
  /** It slows down the others. */
  hot: boolean
  selected: boolean
  /** Reached with the Tab key. */
  stop?: boolean
  /** Names of the vertices before it, where no edges show them. */
  from?: string
  select: (id: number) => void
}

export const VertexBox = memo(function VertexBox({ vertex, live, hot, selected, stop = true, from, select }: Props) {
  const t = useText()
  return (
    <button
      type="button"
      className={`vertex${hot ? ' hot' : ''}`}
      data-vertex={vertex.vertex_id}
      aria-pressed={selected}
      tabIndex={stop ? 0 : -1}
      onClick={() => select(vertex.vertex_id)}
    >
      <span className="v-name" translate="no">
        <VertexIcon vertex={vertex} />
        <b className="clip">{vertex.name}</b>
      </span>
      <span className="v-kind">{t(kinds[vertex.kind] ?? 'transform')}</span>
      <span className="v-what" translate="no">
        <TablesOf vertex={vertex} />
      </span>
      <Rate vertex={vertex} live={live} />
      {from && <span className="from-narrow">{t('from', { names: from })}</span>}
      <LoadBar vertex={vertex} />
      <Mostly vertex={vertex} />
    </button>
  )
})

export const kinds: Record<string, 'source' | 'transform' | 'sink'> = { source: 'source', transform: 'transform', sink: 'sink' }

export function VertexIcon({ vertex: { kind, plugin_name } }: { vertex: Vertex }) {
  if (kind !== 'transform') return <PluginIcon name={plugin_name} />
  return /filter/i.test(plugin_name) ? <FunnelIcon className="i" aria-hidden /> : <BracesIcon className="i" aria-hidden />
}

/** The table of a vertex, or what all its tables have in common and how many there are. */
export function TablesOf({ vertex: { tables } }: { vertex: Vertex }) {
  const t = useText()
  const name = common(tables)
  if (tables.length < 2) return name
  return name ? t('tablesIn', { name, count: tables.length }) : t('tableCount', { count: tables.length })
}

function Rate({ vertex, live }: { vertex: Vertex; live: boolean }) {
  const t = useText()
  const format = useFormat()
  if (live) return <span className="v-rate live">{t('perSecond', { rate: format.compact(vertex.rows_per_s) })}</span>
  const rows = vertex.rows_out
  return <span className="v-rate">{t('rows', { rows: format.compact(rows), count: rows })}</span>
}

const classes: Record<Load, string> = { busy: 'b', backpressured: 'p', idle: 'd' }

/** Busy, backpressured and idle, as parts of one bar. */
export function LoadBar({ vertex }: { vertex: Pick<Vertex, 'busy_ratio' | 'backpressured_ratio'> }) {
  return (
    <span className="load" aria-hidden="true">
      <i className={classes.busy} style={{ width: `${vertex.busy_ratio * 100}%` }} />
      <i className={classes.backpressured} style={{ width: `${vertex.backpressured_ratio * 100}%` }} />
      <i className={classes.idle} style={{ flex: 1 }} />
    </span>
  )
}

export function Mostly({ vertex }: { vertex: Vertex }) {
  const t = useText()
  const format = useFormat()
  const [load, ratio] = mostly(vertex)
  return <span className="v-says">{t(`mostly_${load}`, { share: format.percent(ratio) })}</span>
}
