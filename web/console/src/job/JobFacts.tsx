import { Link } from 'react-router'

import type { JobDetails } from '../api/client'
import { Fact, Facts } from '../components/Facts'
import { Age } from '../components/Time'
import { useFormat } from '../i18n/format'
import { useNow } from '../i18n/now'
import { Delivery } from './Delivery'
import { handsOver } from './hosted'
import { sectionLink } from './tabs'
import { useText } from './text'

/** The most important values of a running job. Those that are off are amber and say why. */
export function JobFacts({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const stalled = !!job.stalled_ms
  const rising = job.lag_rising || stalled
  const retains = !!job.retained_log?.bytes || !!job.retained_log?.lifetime_ms
  const lacksRows = !!job.open_rejected_rows || !!job.not_kept_rows
  return (
    <Facts>
      {!retains && (
        <Fact name={t('read')} unit={t('rowsPerS')} live>
          {format.number(job.source_rows_per_s ?? 0)}
        </Fact>
      )}
      <Fact name={t(handsOver(job) ? 'handedOver' : 'written')} unit={t('rowsPerS')} off={stalled} live>
        {format.number(job.sink_rows_per_s ?? 0)}
      </Fact>
      {job.lag_ms !== undefined && (
        <Fact name={t('lag')} off={rising} unit={rising && t('andRising')} live>
          {format.duration(job.lag_ms)}
        </Fact>
      )}
      {retains && <RetainedLog job={job} />}
      {(job.job_mode === 'STREAMING' || job.checkpoint_ms !== null) && <LastCheckpoint job={job} />}
      {job.delivery && !lacksRows && (
        <Fact name={t('delivery')}>
          <Delivery job={job} />
        </Fact>
      )}
      <Fact name={t(handsOver(job) ? 'rowsHandedOver' : 'totalWritten')} live>
        {format.number(job.sink_rows)}
      </Fact>
      {lacksRows && <Rejected job={job} />}
    </Facts>
  )
}

/** From this share of its limit, the retained log needs attention. */
const nearLimit = 0.8

function RetainedLog({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const { bytes = 0, limit_bytes: limit = 0, lifetime_ms: lifetime = 0 } = job.retained_log ?? {}
  if (lifetime) {
    const lag = job.lag_ms ?? 0
    return (
      <Fact name={t('positionExpiresIn')} off={lag >= nearLimit * lifetime}>
        {format.duration(Math.max(0, lifetime - lag))}
      </Fact>
    )
  }
  return (
    <Fact
      name={t('retainedLogTitle')}
      off={limit > 0 && bytes >= nearLimit * limit}
      unit={limit > 0 && t('ofLimit', { limit: format.bytes(limit) })}
    >
      {format.bytes(bytes)}
    </Fact>
  )
}

function Rejected({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const { open_rejected_rows: open = 0, not_kept_rows: notKept = 0 } = job
  return (
    <Fact
      name={t('rejected')}
      off
      unit={t('rowsUnit', { count: open })}
      note={notKept > 0 && t('moreNotKept', { count: notKept })}
    >
      <Link className="waiting" to={sectionLink('rejected')} replace>
        {format.number(open)}
      </Link>
    </Fact>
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
