import { GaugeIcon } from 'lucide-react'

import type { Graph, JobDetails, Vertex } from '../../api/client'
import { useFormat } from '../../i18n/format'
import { useText } from '../text'

/** What slows the job down, in one sentence. */
export function Verdict({ graph, job }: { graph: Graph; job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const { bottleneck } = graph
  const vertices = new Map(graph.pipelines.flatMap(p => p.vertices).map(v => [v.vertex_id, v]))
  const slow = bottleneck && vertices.get(bottleneck.vertex_id)
  const blocked = graph.live && (job.lag_ms ?? 0) > 5000 && [...vertices.values()].find(v => v.kind === 'sink' && v.busy_ratio > 0.9)
  if (!slow && blocked) {
    return <Sentence off title={t('lagIs', { time: format.duration(job.lag_ms ?? 0) })} detail={t('targetBlocks', { name: blocked.name })} />
  }
  if (!slow) {
    const lag = graph.live && job.lag_ms !== undefined
    return (
      <Sentence
        title={lag ? t('lagIs', { time: format.duration(job.lag_ms ?? 0) }) : graph.live ? t('noBottleneck') : t('totals')}
        detail={graph.live ? t('noneWaits') : t('totalsWhy')}
      />
    )
  }
  const waiting = bottleneck.backpressured.flatMap(id => vertices.get(id) ?? [])
  const share = (v?: Vertex) => format.percent(v?.backpressured_ratio ?? 0)
  const [a, b] = waiting
  return (
    <Sentence
      off
      title={t(slow.kind === 'sink' ? 'bottleneckSink' : 'bottleneckTransform', { name: slow.name, busy: format.percent(slow.busy_ratio) })}
      detail={
        waiting.length > 2
          ? t('waitMany', { count: waiting.length, share: format.percent(Math.max(...waiting.map(v => v.backpressured_ratio))) })
          : a && b
            ? t('waitTwo', { a: a.name, aShare: share(a), b: b.name, bShare: share(b) })
            : a && t('waitOne', { a: a.name, aShare: share(a) })
      }
    />
  )
}

function Sentence({ title, detail, off }: { title: string; detail?: string; off?: boolean }) {
  return (
    <div className={`verdict${off ? '' : ' calm'}`}>
      <GaugeIcon className="i" aria-hidden />
      <div>
        <h2>{title}</h2>
        {detail && <p>{detail}</p>}
      </div>
    </div>
  )
}
