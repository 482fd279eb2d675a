import { LockIcon, PlusIcon } from 'lucide-react'
import { useId } from 'react'
import { Link } from 'react-router'

import { mayAct, useAccess } from '../shell/access'
import { useText } from './text'

/** The one entry for creating a job. Users who may not create jobs see it disabled, with the reason. */
export function NewJobButton() {
  const t = useText()
  const reason = useId()
  if (mayAct(useAccess().data, 'operator')) {
    return (
      <Link className="btn primary" to="/new">
        <PlusIcon className="i" aria-hidden />
        <span>{t('newJob')}</span>
      </Link>
    )
  }
  return (
    <div className="row">
      <span className="dim" id={reason}>
        {t('needsRole', { role: 'operator' })}
      </span>
      <button className="btn" aria-disabled aria-describedby={reason}>
        <LockIcon className="i" aria-hidden />
        <span>{t('newJob')}</span>
      </button>
    </div>
  )
}
