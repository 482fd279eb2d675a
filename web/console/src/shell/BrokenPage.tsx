import { OctagonXIcon, RefreshCwIcon, UnplugIcon } from 'lucide-react'
import { useRouteError } from 'react-router'

import { useConnection } from '../api/live'
import { useText } from './text'

/** Instead of a page whose code failed, or whose files are gone because the program was updated. */
export function BrokenPage() {
  const t = useText()
  const error = useRouteError()
  const text = error instanceof Error ? error.message : String(error)
  const updated = /dynamically imported module|module script|preload/i.test(text)
  const lost = useConnection() === 'lost'
  if (updated && lost) {
    // A reload would replace the console, with its links to the other nodes, by the browser's error page.
    return (
      <div className="blank" role="alert">
        <UnplugIcon className="i" aria-hidden />
        <h1>{t('unreachable')}</h1>
      </div>
    )
  }
  const Icon = updated ? RefreshCwIcon : OctagonXIcon
  return (
    <div className="blank" role="alert">
      <Icon className="i" aria-hidden />
      <h1>{t(updated ? 'updated' : 'broken')}</h1>
      <p>{t(updated ? 'updatedHint' : 'brokenHint')}</p>
      {!updated && <pre className="clip">{text}</pre>}
      <button className="btn" onClick={() => location.reload()}>
        {t('reload')}
      </button>
    </div>
  )
}
