import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { ChevronDownIcon } from 'lucide-react'
import { Fragment, useLayoutEffect, useRef, useState } from 'react'

import type { Graph } from '../../api/client'
import { useText } from '../text'
import { Legend } from './Legend'
import { inputs } from './model'
import { PipelineCard } from './PipelineCard'
import { VertexBox } from './VertexBox'
import { VertexDetail } from './VertexDetail'

interface Props {
  graph: Graph
  selected?: number
  select: (id?: number) => void
  isOpen: (pipeline: number) => boolean
  toggle?: (pipeline: number) => void
}

/** The graph on a phone: a list in which each vertex names its input, with the details below it. */
export function VertexList({ graph: { pipelines, live, bottleneck }, selected, select, isOpen, toggle }: Props) {
  const t = useText()
  const items = pipelines.flatMap(pipeline =>
    isOpen(pipeline.pipeline_id) ? [{ pipeline, vertex: undefined }, ...pipeline.vertices.map(vertex => ({ pipeline, vertex }))] : [{ pipeline, vertex: undefined }],
  )
  const box = useRef<HTMLDivElement>(null)
  const [top, setTop] = useState(0)
  useLayoutEffect(() => setTop((box.current?.getBoundingClientRect().top ?? 0) + window.scrollY), [])
  const virtual = useWindowVirtualizer({ count: items.length, estimateSize: () => 110, overscan: 8, scrollMargin: top, gap: 8 })
  return (
    <>
      <div className="vertex-list" ref={box} style={{ height: virtual.getTotalSize() }}>
        {virtual.getVirtualItems().map(({ index, key, start }) => {
          const item = items[index]
          if (!item) return null
          const { pipeline, vertex } = item
          const id = pipeline.pipeline_id
          const pressed = vertex !== undefined && vertex.vertex_id === selected
          return (
            <div key={key} data-index={index} ref={virtual.measureElement} style={{ transform: `translateY(${start - top}px)` }}>
              {vertex ? (
                <Fragment>
                  <VertexBox
                    vertex={vertex}
                    live={live}
                    hot={vertex.vertex_id === bottleneck?.vertex_id}
                    selected={pressed}
                    from={inputs(pipeline, vertex.vertex_id).map(v => v.name).join(', ')}
                    select={chosen => select(chosen === selected ? undefined : chosen)}
                  />
                  {pressed && (
                    <div className="detail">
                      <VertexDetail vertex={vertex} pipeline={pipeline} live={live} />
                    </div>
                  )}
                </Fragment>
              ) : isOpen(id) ? (
                <h3>
                  {t('pipeline', { id: String(id) })}
                  {pipeline.slots > 0 && <span>{t('slots', { count: pipeline.slots })}</span>}
                  {toggle && (
                    <button type="button" className="btn small icon quiet" aria-label={t('closePipeline', { id: String(id) })} onClick={() => toggle(id)}>
                      <ChevronDownIcon className="i" aria-hidden />
                    </button>
                  )}
                </h3>
              ) : (
                <PipelineCard pipeline={pipeline} live={live} toggle={toggle} />
              )}
            </div>
          )
        })}
      </div>
      <Legend />
    </>
  )
}
