import type { LucideIcon } from 'lucide-react'
import { type ReactNode, useId } from 'react'

interface Props<V extends string> {
  /** What is chosen, for screen readers. */
  label: string
  options: readonly { value: V; text: string; icon: LucideIcon }[]
  value: string
  choose: (value: V) => void
  columns?: 3 | 4
  /** After the tiles, such as a list of more options. */
  children?: ReactNode
}

/** A choice between systems, as small tiles with an icon. */
export function Tiles<V extends string>({ label, options, value, choose, columns = 4, children }: Props<V>) {
  const name = useId()
  return (
    <div className={columns === 3 ? 'systems three' : 'systems'} role="group" aria-label={label} data-rove>
      {options.map(({ value: option, text, icon: Icon }) => (
        <label key={option} className="choice mini">
          <input type="radio" name={name} checked={option === value} onChange={() => choose(option)} />
          <Icon className="i" aria-hidden />
          <b>{text}</b>
        </label>
      ))}
      {children}
    </div>
  )
}
