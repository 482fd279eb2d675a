import '@xyflow/react/dist/base.css'

import { type Node, type NodeProps, ReactFlow, ReactFlowProvider, useReactFlow, ViewportPortal } from '@xyflow/react'
import { ChevronDownIcon, MaximizeIcon, MinusIcon, PlusIcon } from 'lucide-react'
import { type KeyboardEvent, useLayoutEffect, useMemo, useRef, useState } from 'react'

import type { Graph, Vertex } from '../../api/client'
import { useText } from '../text'
import { Edges } from './Edges'
import { Legend } from './Legend'
import { type Placed, place, vertexHeight, vertexWidth } from './layout'
import type { Pipeline } from './model'
import { next } from './next'
import { PipelineCard } from './PipelineCard'
import { VertexBox } from './VertexBox'

interface Props {
  graph: Graph
  selected?: number
  select: (id: number) => void
  isOpen: (pipeline: number) => boolean
  /** Opens and closes a pipeline; undefined: all are open. */
  toggle?: (pipeline: number) => void
}

const smallest = 0.4
const largest = 1.5
const margin = 20
const foot = 40
const highest = 640
/** Above this many vertices, only those on screen are in the page. */
const many = 200

export default function Canvas(props: Props) {
  return (
    <ReactFlowProvider>
      <Plane {...props} />
    </ReactFlowProvider>
  )
}

type VertexNode = Node<{ vertex: Vertex; live: boolean; hot: boolean; selected: boolean; stop: boolean; select: (id: number) => void }, 'vertex'>
type PipelineNode = Node<{ pipeline: Pipeline; toggle?: (id: number) => void }, 'pipeline'>
type CardNode = Node<{ pipeline: Pipeline; live: boolean; toggle?: (id: number) => void }, 'card'>

const nodeTypes = {
  vertex: ({ data }: NodeProps<VertexNode>) => <VertexBox {...data} />,
  pipeline: ({ data }: NodeProps<PipelineNode>) => <Frame {...data} />,
  card: ({ data }: NodeProps<CardNode>) => <PipelineCard {...data} />,
}

function Plane({ graph, selected, select, isOpen, toggle }: Props) {
  const t = useText()
  const flow = useReactFlow()
  const box = useRef<HTMLDivElement>(null)
  const [width, setWidth] = useState(0)
  useLayoutEffect(() => {
    const element = box.current
    if (!element) return
    const measure = () => setWidth(element.clientWidth)
    measure()
    const sized = new ResizeObserver(measure)
    sized.observe(element)
    return () => sized.disconnect()
  }, [])

  const { pipelines } = graph
  const shape = JSON.stringify([width, pipelines.map(p => [isOpen(p.pipeline_id), p.vertices.map(v => v.vertex_id), p.edges.map(e => [e.from_vertex_id, e.to_vertex_id])])])
  // Values change all the time, but vertices keep their places.
  // eslint-disable-next-line react-hooks/exhaustive-deps
  const placed = useMemo(() => place(pipelines, isOpen, width - 2 * margin), [shape])
  const fitsHeight = Math.max(1, (highest - 2 * margin - foot) / (placed.height || 1)) // a tall graph is panned, not shrunk
  const zoom = Math.min(largest, fitsHeight, Math.max(0.6, (width - 2 * margin) / (placed.width || 1)))
  const height = Math.min(highest, placed.height * zoom + 2 * margin + foot)
  const nodes = nodesOf(placed, graph, { selected, select, toggle })
  const start = { x: Math.max(margin, (width - placed.width * zoom) / 2), y: Math.max(margin, (height - foot - placed.height * zoom) / 2), zoom }
  const fit = () => void flow.fitView({ padding: 0.05, maxZoom: largest })

  const at = useRef(selected) // keys may arrive faster than the page renders
  useLayoutEffect(() => {
    at.current = selected
  }, [selected])
  // A vertex off screen is in the page only after the view has moved.
  const focus = (id: number, frames = 30) => {
    const vertex = box.current?.querySelector<HTMLElement>(`[data-vertex="${id}"]`)
    if (vertex) vertex.focus({ preventScroll: true })
    else if (frames > 0 && at.current === id) requestAnimationFrame(() => focus(id, frames - 1))
  }
  const press = (e: KeyboardEvent) => {
    const to = next(placed, at.current, e.key)
    if (to === undefined) return
    e.preventDefault()
    at.current = to.id
    select(to.id)
    const [x, y] = [to.x + vertexWidth / 2, to.y + vertexHeight / 2]
    const { x: left, y: top, zoom: now } = flow.getViewport()
    const seen = x * now + left > 100 && x * now + left < width - 100 && y * now + top > 60 && y * now + top < height - 60
    if (!seen) {
      box.current?.focus({ preventScroll: true }) // receives the next keys if the present vertex leaves the page
      void flow.setCenter(x, y, { zoom: now })
    }
    focus(to.id)
  }

  return (
    <>
      {/* eslint-disable-next-line jsx-a11y/no-static-element-interactions -- arrow keys move between the vertices inside */}
      <div className="canvas" ref={box} tabIndex={-1} style={{ height }} onKeyDown={press}>
        {width > 0 && (
          <ReactFlow
            nodes={nodes}
            edges={[]}
            nodeTypes={nodeTypes}
            defaultViewport={start}
            width={width}
            height={height}
            minZoom={smallest}
            maxZoom={2}
            onlyRenderVisibleElements={nodes.length > many}
            nodesDraggable={false}
            nodesConnectable={false}
            nodesFocusable={false}
            elementsSelectable={false}
            zoomOnScroll={false}
            zoomOnDoubleClick={false}
            preventScrolling={false}
            disableKeyboardA11y
            proOptions={{ hideAttribution: true }}
            aria-label={t('jobGraph')}
          >
            <ViewportPortal>
              <Edges placed={placed} pipelines={pipelines} />
            </ViewportPortal>
          </ReactFlow>
        )}
      </div>
      <div className="canvas-foot">
        <div className="zoom">
          <button type="button" className="btn icon" aria-label={t('zoomOut')} title={t('zoomOut')} onClick={() => void flow.zoomOut()}>
            <MinusIcon className="i" aria-hidden />
          </button>
          <button type="button" className="btn icon" aria-label={t('zoomIn')} title={t('zoomIn')} onClick={() => void flow.zoomIn()}>
            <PlusIcon className="i" aria-hidden />
          </button>
          <button type="button" className="btn icon" aria-label={t('fit')} title={t('fit')} onClick={fit}>
            <MaximizeIcon className="i" aria-hidden />
          </button>
        </div>
        <Legend />
      </div>
    </>
  )
}

function nodesOf(placed: Placed, { pipelines, live, bottleneck }: Graph, { selected, select, toggle }: Pick<Props, 'selected' | 'select' | 'toggle'>): Node[] {
  // Tab reaches the selected vertex, or the first one; the arrow keys reach the others.
  const shown = placed.pipelines.flatMap(p => [...(p.vertices?.keys() ?? [])])
  const stop = selected !== undefined && shown.includes(selected) ? selected : shown[0]
  const nodes: Node[] = [] // their size and handles are known, so that xyflow renders only those on screen, and measures none
  placed.pipelines.forEach(({ id, x, y, width, height, vertices }, i) => {
    const pipeline = pipelines[i]
    if (!pipeline) return
    const size = { width, height, position: { x, y }, handles: [] }
    if (!vertices) {
      nodes.push({ id: `p${id}`, type: 'card', data: { pipeline, live, toggle }, ...size } satisfies CardNode)
      return
    }
    nodes.push({ id: `p${id}`, type: 'pipeline', data: { pipeline, toggle }, ...size } satisfies PipelineNode)
    for (const vertex of pipeline.vertices) {
      const at = vertices.get(vertex.vertex_id)
      if (!at) continue
      const data = { vertex, live, hot: vertex.vertex_id === bottleneck?.vertex_id, selected: vertex.vertex_id === selected, stop: vertex.vertex_id === stop, select }
      nodes.push({ id: `v${vertex.vertex_id}`, type: 'vertex', position: { x: x + at.x, y: y + at.y }, width: vertexWidth, height: vertexHeight, handles: [], data } satisfies VertexNode)
    }
  })
  return nodes
}

function Frame({ pipeline, toggle }: PipelineNode['data']) {
  const t = useText()
  const id = pipeline.pipeline_id
  return (
    <section className="pipeline" aria-label={t('pipeline', { id: String(id) })}>
      <h3>
        {t('pipeline', { id: String(id) })}
        {pipeline.slots > 0 && <span>{t('slots', { count: pipeline.slots })}</span>}
      </h3>
      {toggle && (
        <button type="button" className="btn small icon quiet" aria-label={t('closePipeline', { id: String(id) })} title={t('closePipeline', { id: String(id) })} onClick={() => toggle(id)}>
          <ChevronDownIcon className="i turned" aria-hidden />
        </button>
      )}
    </section>
  )
}
