import { UserIcon } from 'lucide-react'
import type { ComponentProps } from 'react'

import { useText } from './text'

/** The button of the account's menu. */
export function AccountButton({ user, ...rest }: { user: string } & ComponentProps<'button'>) {
  const t = useText()
  return (
    <button aria-haspopup="menu" aria-expanded={false} {...rest} className="btn quiet icon" aria-label={t('account', { user })} title={user}>
      <UserIcon className="i" aria-hidden />
    </button>
  )
}
