import './graph.css'

import { useMediaQuery } from '@mantine/hooks'
import { Table2Icon, WorkflowIcon } from 'lucide-react'
import { lazy, Suspense, useCallback, useState } from 'react'

import type { Graph, JobDetails } from '../../api/client'
import { useLive } from '../../api/live'
import { Empty, Failure } from '../../components/Blank'
import { Choice } from '../../components/Choice'
import { useFilters } from '../../components/filters'
import { Bones } from '../Bones'
import { Metrics } from '../metrics/Metrics'
import { CountsNote } from '../report/CountsNote'
import { useText } from '../text'
import { busiest, manyVertices } from './model'
import { Verdict } from './Verdict'
import { VertexDetail } from './VertexDetail'
import { VertexList } from './VertexList'
import { VertexTable } from './VertexTable'

const load = () => import('./Canvas')
const Canvas = lazy(load)
// It loads while the graph's data are on their way. Phones show a list instead.
if (window.matchMedia('(min-width: 641px)').matches) void load()

/** The Graph tab: the load of each step of a run, then its charts and checkpoints. */
export default function GraphTab({ job }: { job: JobDetails }) {
  return (
    <>
      <Steps job={job} />
      <CountsNote job={job} />
      <Metrics job={job} />
    </>
  )
}

function Steps({ job }: { job: JobDetails }) {
  const t = useText()
  const { data: graph, error, refetch } = useLive(`graph:${job.job_id}`)
  const [{ view }, change] = useFilters(['view'])
  if (!graph) return error ? <Failure title={t('graphFailed')} error={error} retry={() => void refetch()} /> : <Bones lines={6} />
  if (!graph.pipelines.length) return <Empty title={t('noGraph')} icon={WorkflowIcon} />
  return (
    <>
      <div className="graph-bar">
        <Verdict graph={graph} job={job} />
        <Choice
          label={t('view')}
          value={view === 'table' ? 'table' : 'graph'}
          choose={value => change({ view: value === 'table' ? value : '' })}
          options={[
            [
              'graph',
              <>
                <WorkflowIcon className="i" aria-hidden />
                {t('graph')}
              </>,
            ],
            [
              'table',
              <>
                <Table2Icon className="i" aria-hidden />
                {t('asTable')}
              </>,
            ],
          ]}
        />
      </div>
      {view === 'table' ? <VertexTable graph={graph} /> : <Drawn graph={graph} />}
    </>
  )
}

function Drawn({ graph }: { graph: Graph }) {
  const t = useText()
  const phone = useMediaQuery('(max-width: 640px)', undefined, { getInitialValueInEffect: false })
  const [{ vertex }, change] = useFilters(['vertex'])
  const { pipelines, bottleneck, live } = graph
  const many = pipelines.length > 1 && pipelines.reduce((sum, p) => sum + p.vertices.length, 0) > manyVertices
  const hot = pipelines.find(p => p.vertices.some(v => v.vertex_id === bottleneck?.vertex_id))?.pipeline_id
  const [toggled, setToggled] = useState<ReadonlyMap<number, boolean>>(new Map())
  const isOpen = (id: number) => !many || (toggled.get(id) ?? id === hot)
  const toggle = (id: number) => setToggled(new Map(toggled).set(id, !isOpen(id)))
  const select = useCallback((id?: number) => change({ vertex: id === undefined ? '' : String(id) }), [change])

  const open = pipelines.filter(p => isOpen(p.pipeline_id))
  const asked = vertex ? Number(vertex) : (bottleneck?.vertex_id ?? (open[0] && busiest(open[0])?.vertex_id))
  if (phone) return <VertexList graph={graph} selected={vertex ? Number(vertex) : undefined} select={select} isOpen={isOpen} toggle={many ? toggle : undefined} />
  const pipeline = pipelines.find(p => p.vertices.some(v => v.vertex_id === asked))
  const chosen = pipeline?.vertices.find(v => v.vertex_id === asked)
  // A low graph takes the whole width, with the details below it.
  const isLow = pipelines.flatMap(p => p.vertices).filter(v => v.kind === 'sink').length <= 2
  return (
    <div className={`graph${chosen ? '' : ' alone'}${isLow ? ' low' : ''}`}>
      <Suspense fallback={<div className="canvas" style={{ height: isLow ? 296 : 400 }} />}>
        <Canvas graph={graph} selected={asked} select={select} isOpen={isOpen} toggle={many ? toggle : undefined} />
      </Suspense>
      {chosen && pipeline && (
        <aside className="detail" aria-label={t('vertex')}>
          <VertexDetail key={chosen.vertex_id} vertex={chosen} pipeline={pipeline} live={live} />
        </aside>
      )}
    </div>
  )
}
