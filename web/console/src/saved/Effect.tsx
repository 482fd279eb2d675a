import type { LucideIcon } from 'lucide-react'
import type { ReactNode } from 'react'

/** A consequence in a list of the class effects. */
export function Effect({ icon: Icon, color = '', children }: { icon: LucideIcon; color?: string; children: ReactNode }) {
  return (
    <li>
      <Icon className={`i ${color}`} aria-hidden />
      <span>{children}</span>
    </li>
  )
}
