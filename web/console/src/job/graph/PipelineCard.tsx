import { ChevronRightIcon } from 'lucide-react'

import { useFormat } from '../../i18n/format'
import { useText } from '../text'
import { busiest, type Pipeline, written } from './model'
import { LoadBar, Mostly } from './VertexBox'

interface Props {
  pipeline: Pipeline
  live: boolean
  toggle?: (id: number) => void
}

/** A pipeline as one box, with the load of its busiest vertex. */
export function PipelineCard({ pipeline, live, toggle }: Props) {
  const t = useText()
  const format = useFormat()
  const { pipeline_id: id, vertices } = pipeline
  const most = busiest(pipeline)
  const rows = written(pipeline, live)
  const names = (kind: string) => [...new Set(vertices.filter(v => v.kind === kind).map(v => v.name))].join(', ')
  return (
    <button type="button" className="vertex" aria-expanded={false} data-pipeline={id} onClick={() => toggle?.(id)}>
      <span className="v-name">
        <ChevronRightIcon className="i" aria-hidden />
        <b>{t('pipeline', { id: String(id) })}</b>
      </span>
      <span className="v-kind">{t('vertexCount', { count: vertices.length })}</span>
      <span className="v-what" translate="no">
        {names('source')} → {names('sink')}
      </span>
      <span className="v-rate live">{live ? t('perSecond', { rate: format.compact(rows) }) : t('rows', { rows: format.compact(rows), count: rows })}</span>
      {most && <LoadBar vertex={most} />}
      {most && <Mostly vertex={most} />}
    </button>
  )
}
