import type { Readiness, ServerCheck } from '../api/client'
import type { Outcome } from './Findings'
import { useText } from './text'

/** What the source's server and tables need for change data capture, in words. */
export function useCaptureChecks(readiness: Readiness | undefined, source: string): Outcome[] {
  const t = useText()
  const passed = ({ code, values = {} }: ServerCheck): Omit<Outcome, 'level'> | undefined => {
    const { free = '', total = '', user = '', limit = '' } = values
    switch (code) {
      case 'wal_level':
        return { title: t('walOn'), detail: t.rich('walIs', { setting: <code>wal_level</code>, level: <code>logical</code> }) }
      case 'replication_slots':
        return { title: t('slotFree'), detail: t('slotsFree', { free, total }) }
      case 'log_access':
        return { title: t('canReadLog', { user }) }
      case 'log_limit':
        return { title: t('logLimited', { limit }), detail: t('logLimitedHint', { source }) }
      case 'binlog':
        return { title: t('binlogOn'), detail: t('binlogOnHint') }
    }
  }
  const failed = ({ code, values = {} }: ServerCheck): Omit<Outcome, 'level'> | undefined => {
    const { total = '', user = '' } = values
    switch (code) {
      case 'wal_level':
        return { title: t('walOff'), detail: t('walOffHint', { source }) }
      case 'replication_slots':
        return { title: t('noSlot', { total }), detail: t('noSlotHint') }
      case 'log_access':
        return { title: t('cannotReadLog', { user }), detail: t('runAsSuperuser', { source }) }
      case 'log_limit':
        return { title: t('logUnlimited'), detail: t('logUnlimitedHint', { source }) }
    }
  }
  const outcomes = (readiness?.checks ?? []).map((check): Outcome => {
    if (check.passed) return { level: 'finished', title: check.code, ...passed(check) }
    return { level: check.warning ? 'waiting' : 'failed', title: check.code, statement: check.statement, ...failed(check) }
  })
  const targets = readiness?.targets ?? []
  if (targets.length > 0 && targets.every(target => target.keyed)) {
    const count = new Set(targets.map(target => target.table)).size
    outcomes.push({ level: 'finished', title: t('allKeyed', { count }), detail: t('allKeyedHint') })
  }
  return outcomes
}
