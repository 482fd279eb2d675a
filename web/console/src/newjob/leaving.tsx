import { useEffect, useRef } from 'react'
import { useBlocker } from 'react-router'

import { Dialog } from '../components/Dialog'
import { useText } from './text'

/** Asks before the user leaves unsaved choices. The page renders the dialog, and calls allow once nothing can be lost. */
export function useLeaveGuard(unsaved: boolean) {
  const t = useText()
  const allowed = useRef(false)
  const blocker = useBlocker(({ currentLocation, nextLocation }) => {
    const staysOrSignsIn = [currentLocation.pathname, '/login'].some(path => nextLocation.pathname.endsWith(path))
    return unsaved && !allowed.current && !staysOrSignsIn
  })
  useEffect(() => {
    if (!unsaved) return
    const ask = (e: BeforeUnloadEvent) => e.preventDefault()
    addEventListener('beforeunload', ask)
    return () => removeEventListener('beforeunload', ask)
  }, [unsaved])
  const stay = () => blocker.reset?.()
  const actions = (
    <>
      <button className="btn" onClick={stay} data-autofocus>
        {t('keepEditing')}
      </button>
      <button className="btn destroy" onClick={() => blocker.proceed?.()}>
        {t('leave')}
      </button>
    </>
  )
  const dialog = blocker.state === 'blocked' && (
    <Dialog title={t('leaveTitle')} opened close={stay} actions={actions}>
      <p>{t('leaveHint')}</p>
    </Dialog>
  )
  const allow = () => {
    allowed.current = true
  }
  return { dialog, allow }
}
