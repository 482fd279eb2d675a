import type { Line } from './types'
import { colorOf, dashes } from './colors'

/** The legend of a chart: each line with its color and dash. */
export function Keys({ lines }: { lines: readonly Line[] }) {
  return (
    <ul className="legend">
      {lines.map((line, i) => (
        <li key={line.name} className="plot-key">
          <svg viewBox="0 0 18 8" aria-hidden="true">
            <path d="M0 4h18" fill="none" strokeWidth="1.7" style={{ stroke: `var(--${colorOf(line, i)})` }} strokeDasharray={dashes[i]?.join(' ')} />
          </svg>
          <span className="clip">{line.name}</span>
        </li>
      ))}
    </ul>
  )
}
