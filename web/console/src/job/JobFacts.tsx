import type { JobDetails } from '../api/client'
import { Fact, Facts } from '../components/Facts'
import { Age } from '../components/Time'
import { useFormat } from '../i18n/format'
import { useNow } from '../i18n/now'
import { useText } from './text'

/** The most important values of a job. Those that are off are amber and say why. */
export function JobFacts({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const delivery = { 'exactly-once': t('exactlyOnce'), 'at-least-once': t('atLeastOnce'), 'best-effort': t('bestEffort') }[job.delivery]
  const rejected = (
    <Fact name={t('rejected')} off={job.rejected_rows > 0} unit={t('rowsUnit', { count: job.rejected_rows })}>
      {format.number(job.rejected_rows)}
    </Fact>
  )
  const { bytes = 0, limit_bytes: limit = 0, lifetime_ms: lifetime = 0 } = job.retained_log ?? {}
  const nearLimit = limit ? bytes >= 0.8 * limit : lifetime > 0 && (job.lag_ms ?? 0) >= 0.8 * lifetime
  const retained = lifetime
    ? t('positionExpires', { time: format.duration(Math.max(0, lifetime - (job.lag_ms ?? 0))) })
    : bytes > 0 && t('retainedLog', { size: format.bytes(bytes) + (limit ? ` / ${format.bytes(limit)}` : '') })
  if (job.state !== 'running') {
    const took = job.finished_ms === null ? 0 : job.finished_ms - (job.started_ms ?? job.submitted_ms)
    return (
      <Facts>
        <Fact name={t('totalRead')}>{format.number(job.source_rows)}</Fact>
        <Fact name={t('totalWritten')}>{format.number(job.sink_rows)}</Fact>
        {rejected}
        {took > 0 && (
          <Fact name={t('meanRate')} unit={t('rowsPerS')}>
            {format.compact((job.sink_rows * 1000) / took)}
          </Fact>
        )}
        {delivery && <Fact name={t('delivery')}>{delivery}</Fact>}
      </Facts>
    )
  }
  return (
    <Facts>
      <Fact name={t('read')} unit={t('rowsPerS')} live>
        {format.number(job.source_rows_per_s ?? 0)}
      </Fact>
      <Fact name={t('written')} unit={t('rowsPerS')} live>
        {format.number(job.sink_rows_per_s ?? 0)}
      </Fact>
      {job.lag_ms !== undefined && (
        <Fact name={t('lag')} off={job.lag_rising || !!job.stalled_ms || nearLimit} unit={(job.lag_rising || !!job.stalled_ms) && t('andRising')} note={retained} live>
          {format.duration(job.lag_ms)}
        </Fact>
      )}
      {job.job_mode === 'STREAMING' || job.checkpoint_ms !== null ? <LastCheckpoint job={job} /> : rejected}
      {delivery && <Fact name={t('delivery')}>{delivery}</Fact>}
      <Fact name={t('totalWritten')} live>
        {format.number(job.sink_rows)}
      </Fact>
    </Facts>
  )
}

function LastCheckpoint({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const every = job.checkpoint_interval_ms ?? 0
  const since = job.checkpoint_ms ?? job.started_ms ?? job.submitted_ms
  // One that takes long is no reason to worry yet.
  const late = useNow() - since > 3 * every + 60_000 && every > 0
  return (
    <Fact name={t('lastCheckpoint')} off={late} note={late && t('lateEvery', { time: format.duration(every) })}>
      {job.checkpoint_ms === null ? t('noneYet') : t.rich('ago', { time: <Age since={job.checkpoint_ms} /> })}
    </Fact>
  )
}
