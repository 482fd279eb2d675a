import { type ComponentType, useState } from 'react'

import type { Access } from '../api/client'
import { useConnection } from '../api/live'
import { notify } from '../components/Notice'
import { AccountButton } from './AccountButton'
import { useText } from './text'

const load = () => import('./AccountMenu')

/** The account in the top bar. Its menu loads when the user reaches for it: with it, the first visit would load too much. */
export function Account({ access }: { access: Access }) {
  const t = useText()
  const lost = useConnection() === 'lost'
  const [Menu, setMenu] = useState<ComponentType<{ access: Access }>>()
  if (Menu) return <Menu access={access} />

  // A click reports the failure. Browsers may remember one, so nothing is tried ahead during an outage.
  const prepare = () => void (lost || load().catch(() => undefined))
  // Not lazy(): its failure would replace the whole shell.
  const open = () =>
    load().then(
      ({ AccountMenu }) => setMenu(() => AccountMenu),
      () => notify(t(lost ? 'unreachable' : 'updatedHint')),
    )
  return <AccountButton user={access.user?.name ?? ''} onPointerEnter={prepare} onFocus={prepare} onClick={open} />
}
