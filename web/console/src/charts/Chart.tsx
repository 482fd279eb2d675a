import './chart.css'

import { type ComponentType, lazy, Suspense } from 'react'

import { type Formats, useFormat } from '../i18n/format'
import { useText } from './text'
import type { ChartProps, Line } from './types'

// The page is on screen by the time this loads. If the node is out of reach just then, the rest of the page must stay.
const Plot = lazy<ComponentType<ChartProps & { height: number }>>(() => import('./Plot').catch(() => ({ default: Unloaded })))

function Unloaded({ height }: { height: number }) {
  const t = useText()
  return (
    <p className="no-plot" style={{ height }}>
      {t('unloaded')}
    </p>
  )
}

/** A line chart. uPlot is loaded with the first one. */
export function Chart(props: ChartProps) {
  const format = useFormat()
  const t = useText()
  const height = props.height ?? 128
  const told = props.lines.map(line => extremes(props, line, format)).map(e => (e ? t('extremes', e) : t('none')))
  if (!props.lines.some(line => line.values.some(value => value !== null))) {
    return (
      <p className="plot no-plot" style={{ height }}>
        {t('none')}
      </p>
    )
  }
  return (
    <div className="plot" role="img" aria-label={[props.label, ...told].join('. ')} style={{ height }}>
      <Suspense>
        <Plot {...props} height={height} />
      </Suspense>
    </div>
  )
}

/** The last, lowest and highest value of a line: its text alternative. */
function extremes({ times, names, write }: ChartProps, { name, values }: Line, format: Formats) {
  let [last, low, high] = [-1, -1, -1]
  values.forEach((value, i) => {
    if (value === null) return
    last = i
    if (low < 0 || value < (values[low] ?? 0)) low = i
    if (high < 0 || value > (values[high] ?? 0)) high = i
  })
  if (last < 0) return undefined
  const value = (i: number) => write(values[i] ?? 0)
  const time = (i: number) => names?.[i] ?? format.time(times[i] ?? 0)
  return { name, last: value(last), low: value(low), lowTime: time(low), high: value(high), highTime: time(high) }
}
