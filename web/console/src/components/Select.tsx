import { useId } from 'react'

interface Props<V extends string> {
  label: string
  options: readonly (readonly [value: V, text: string])[]
  value: string
  choose: (value: V) => void
}

/** A drop-down list with its label. */
export function Select<V extends string>({ label, options, value, choose }: Props<V>) {
  const id = useId()
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select className="input" id={id} value={value} onChange={e => choose(e.target.value as V)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </div>
  )
}
