import { LockIcon, type LucideIcon } from 'lucide-react'
import type { ReactNode } from 'react'

import { mayAct, type Role, useAccess } from '../shell/access'
import { useText } from './text'

interface Props {
  needs: Role
  onClick: () => void
  icon?: LucideIcon
  className?: string
  /** For screen readers, if the text does not name the object. */
  label?: string
  children: ReactNode
}

/** A button for a role. Others see it disabled, with the reason. */
export function RoleButton({ needs, onClick, icon, className = '', label, children }: Props) {
  const t = useText()
  const may = mayAct(useAccess().data, needs)
  const Icon = may ? icon : LockIcon
  return (
    <button type="button" className={`btn ${className}`} onClick={may ? onClick : undefined} aria-label={label} aria-disabled={!may || undefined} title={may ? undefined : t('needsRole', { role: needs })}>
      {Icon && <Icon className="i" aria-hidden />}
      <span>{children}</span>
    </button>
  )
}
