import { InfoIcon } from 'lucide-react'
import { useLocation } from 'react-router'

import { useText } from './text'

/** Says why Edit job has opened the editor instead of the wizard, if it has. */
export function EditorOnly() {
  const t = useText()
  const reason = (useLocation().state as { editorOnly?: string } | null)?.editorOnly
  if (!reason) return null
  return (
    <div className="restored">
      <InfoIcon className="i" aria-hidden />
      <span role="status">{t('editorOnly', { reason })}</span>
    </div>
  )
}
