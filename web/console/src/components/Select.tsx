import { useId } from 'react'

interface Props<V extends string> {
  label: string
  options: readonly (readonly [value: V, text: string])[]
  value: string
  choose: (value: V) => void
  hint?: string
  /** The empty value cannot be chosen. */
  required?: boolean
}

/** A drop-down list with its label. */
export function Select<V extends string>({ label, options, value, choose, hint, required }: Props<V>) {
  const id = useId()
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select
        className="input"
        id={id}
        value={value}
        required={required}
        aria-describedby={hint && `${id}-hint`}
        onChange={e => choose(e.target.value as V)}
      >
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
      {hint && (
        <span className="hint" id={`${id}-hint`}>
          {hint}
        </span>
      )}
    </div>
  )
}
