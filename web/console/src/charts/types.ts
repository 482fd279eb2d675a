/** A color of the theme. */
export type Color = 'c1' | 'c2' | 'c3' | 'c4' | 'c5' | 'c6' | 'failed'

/** Values over time. */
export interface Line {
  name: string
  values: readonly (number | null)[]
  color?: Color
}

/** An event, shown as a dotted line with a label. */
export interface Mark {
  at: number
  text: string
}

/** What a line chart shows, and how. */
export interface ChartProps {
  /** What the chart shows, for those who can't see it. */
  label: string
  /** Milliseconds since 1970, one for each value. */
  times: readonly number[]
  /** Texts of the x axis, if it does not show times. The times are then 0, 1, 2, … */
  names?: readonly string[]
  /** At most four. The first one is filled. */
  lines: readonly Line[]
  marks?: readonly Mark[]
  /** Writes a value for the tooltip and the text alternative. */
  write: (value: number) => string
  /** Writes a value of the axis, where there is less room. Default: as write does. */
  axis?: (value: number) => string
  /** The highest value of the axis, such as 1 for shares. Default: fits the values. */
  max?: number
  /** The values are milliseconds, so the axis steps by whole seconds, minutes or hours. */
  milliseconds?: boolean
  height?: number
  /** Charts with the same name share a crosshair. */
  sync?: string
}
