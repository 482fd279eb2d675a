import { useId } from 'react'

/** One option of OptionCards. */
export interface OptionCard<V extends string> {
  value: V
  title: string
  /** What happens if it is chosen, or why it cannot be. */
  consequence: string
  disabled?: boolean
}

interface Props<V extends string> {
  /** What is chosen, for screen readers. */
  label: string
  options: readonly OptionCard<V>[]
  value: string | undefined
  choose: (value: V) => void
  /** The cards stand below each other. */
  stacked?: boolean
}

/** Two to four options, each with its consequence. */
export function OptionCards<V extends string>({ label, options, value, choose, stacked }: Props<V>) {
  const name = useId()
  return (
    <div className={`choices ${stacked ? 'stacked' : ''}`} role="radiogroup" aria-label={label} data-rove>
      {options.map(option => (
        // eslint-disable-next-line jsx-a11y/label-has-associated-control -- its text is deeper than the rule looks
        <label key={option.value} className="choice">
          <input
            type="radio"
            name={name}
            checked={option.value === value}
            disabled={option.disabled}
            onChange={() => choose(option.value)}
          />
          <span>
            <b>{option.title}</b> <span>{option.consequence}</span>
          </span>
        </label>
      ))}
    </div>
  )
}
