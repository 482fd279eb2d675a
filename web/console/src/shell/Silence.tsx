import { UnplugIcon } from 'lucide-react'

import { useAge } from '../api/live'
import { reconnect, streamNow } from '../api/stream'
import { useFormat } from '../i18n/format'
import { OtherNodes } from './OtherNodes'
import { useText } from './text'

/** Says that the node stopped responding, after 10 s. What was loaded stays on screen. */
export function Silence() {
  const t = useText()
  const format = useFormat()
  const age = useAge()
  if (age < 10) return null
  return (
    <div className="note waiting lost-note" role="alert">
      <UnplugIcon className="i" aria-hidden />
      <div>
        {/* Only the first seconds are announced. */}
        <b aria-live="off">{t('silent', { node: streamNow.node() || location.host, time: format.duration(age * 1000) })}</b>{' '}
        <span>{t('silentSince', { time: format.seconds(streamNow.heard()) })}</span>
        <OtherNodes />
      </div>
      <button className="btn small" onClick={reconnect}>
        {t('retry')}
      </button>
    </div>
  )
}
