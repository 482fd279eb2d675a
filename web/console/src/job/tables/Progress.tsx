import type { Tables } from '../../api/client'
import { useFormat } from '../../i18n/format'
import { useText } from './text'

/** How far a copy is. Estimates can be low, so it stays below 100%. */
export function Progress({ copied_rows: copied, estimated_rows: estimate, time_left_ms: left }: Pick<Tables, 'copied_rows' | 'estimated_rows' | 'time_left_ms'>) {
  const t = useText()
  const format = useFormat()
  if (!estimate) return copied ? t('soFar', { rows: format.compact(copied) }) : '–'
  if (!copied) return t('about', { rows: format.compact(estimate) })
  const share = Math.min(0.99, copied / estimate)
  const values = { percent: format.percent(share), rows: format.compact(estimate) }
  return (
    <span className="done">
      <span className="meter">
        <i style={{ width: `${100 * share}%` }} />
      </span>
      {left ? t('shareLeft', { ...values, time: format.duration(left) }) : t('share', values)}
    </span>
  )
}
