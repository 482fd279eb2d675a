import 'uplot/dist/uPlot.min.css'

import { useComputedColorScheme } from '@mantine/core'
import { useEffect, useRef, useState } from 'react'
import UPlot from 'uplot'

import { useFormat } from '../i18n/format'
import type { ChartProps, Mark } from './types'
import { colorOf, dashes, palette } from './colors'
import { ticks } from './scale'

const axisWidth = 44
/** Distances between the texts of an axis that has names. */
const whole = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000]

/** The latest properties, for uPlot's callbacks. */
interface Latest {
  props: ChartProps
  time: (ms: number) => string
  seconds: (ms: number) => string
}

/** A line chart of uPlot in the console's colors, with a tooltip. */
export default function Plot(props: ChartProps & { height: number }) {
  const { lines, times, names, height, sync, max } = props
  const format = useFormat()
  const theme = useComputedColorScheme('light')
  const place = useRef<HTMLDivElement>(null)
  const chart = useRef<UPlot>(undefined)
  const latest = useRef<Latest>({ props, time: format.time, seconds: format.seconds })
  const [at, setAt] = useState<{ index: number; left: number }>()

  useEffect(() => {
    latest.current = { props, time: format.time, seconds: format.seconds }
    chart.current?.setData(dataOf(props))
  }, [props, format])

  const shape = lines.map(line => line.color ?? '').join() + !!names
  useEffect(() => {
    const box = place.current
    if (!box) return
    const made = new UPlot(options(latest, box.clientWidth, height, max, sync, setAt), dataOf(latest.current.props), box)
    chart.current = made
    const sized = new ResizeObserver(() => box.clientWidth && made.setSize({ width: box.clientWidth, height }))
    sized.observe(box)
    return () => {
      sized.disconnect()
      made.destroy()
      chart.current = undefined
    }
  }, [shape, height, max, sync, theme])

  const time = at && times[at.index]
  return (
    <>
      <div ref={place} aria-hidden="true" />
      {at && time !== undefined && (
        <div className="tip" aria-hidden="true" ref={tip => keepInside(tip, at.left)}>
          <b>{names?.[at.index] ?? format.time(time)}</b>
          {lines.map((line, i) => {
            const value = line.values[at.index]
            return (
              value !== null &&
              value !== undefined && (
                <div key={line.name}>
                  <i style={{ background: `var(--${colorOf(line, i)})` }} />
                  <span>{line.name}</span>
                  <span>{props.write(value)}</span>
                </div>
              )
            )
          })}
        </div>
      )}
    </>
  )
}

function keepInside(tip: HTMLElement | null, left: number) {
  const room = tip?.parentElement?.clientWidth
  if (!tip || !room) return
  const beside = left + axisWidth + 12
  tip.style.left = `${Math.max(0, beside + tip.offsetWidth > room ? left + axisWidth - 12 - tip.offsetWidth : beside)}px`
}

function dataOf({ times, lines }: ChartProps): UPlot.AlignedData {
  return [times as number[], ...lines.map(line => line.values as (number | null)[])]
}

function options(
  latest: { current: Latest },
  width: number,
  height: number,
  max: number | undefined,
  sync: string | undefined,
  point: (at?: { index: number; left: number }) => void,
): UPlot.Options {
  const color = palette()
  const steps = (high: number) => ticks(max ?? high, height < 90 ? 2 : height < 200 ? 3 : 4, latest.current.props.milliseconds)
  const named = latest.current.props.names
  const nameWidth = named ? 7 * Math.max(...named.map(name => name.length)) : 0
  const axis = { stroke: color('text-3'), font: `11px ${color('font-sans')}`, ticks: { show: false }, gap: 6 }
  return {
    width,
    height,
    ms: 1,
    legend: { show: false },
    padding: [8, Math.max(6, Math.min(60, nameWidth / 2)), 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 }, ...(sync ? { sync: { key: sync } } : {}) },
    scales: {
      x: { time: !named },
      y: { range: (_, low, high) => [low < 0 ? -(steps(-low).at(-1) ?? 0) : 0, steps(high).at(-1) ?? 1] },
    },
    axes: [
      {
        ...axis,
        size: 22,
        grid: { show: false },
        border: { show: true, stroke: color('line-strong'), width: 1 },
        ...(named
          ? { space: 16 + nameWidth, incrs: whole, values: (_, at) => at.map(i => latest.current.props.names?.[i] ?? '') }
          : { space: 64, values: (_, at) => at.map((at[1] ?? Infinity) - (at[0] ?? 0) < 60_000 ? latest.current.seconds : latest.current.time) }),
      },
      {
        ...axis,
        size: axisWidth,
        splits: (_, __, low, high) => [...(low < 0 ? steps(-low).slice(1).map(value => -value).reverse() : []), ...steps(high)],
        grid: { stroke: color('line'), width: 1 },
        values: (_, at) => at.map(value => (value || max !== undefined ? (latest.current.props.axis ?? latest.current.props.write)(value).replace(/\.0(?!\d)/, '') : '0')),
      },
    ],
    series: [
      {},
      ...latest.current.props.lines.map((line, i): UPlot.Series => {
        const stroke = color(colorOf(line, i))
        return {
          stroke,
          width: 1.7,
          dash: dashes[i] ?? [],
          points: { show: (u, s) => lonely(u.data[s]) },
          ...(i === 0 ? { fill: `${stroke}17` } : {}),
        }
      }),
    ],
    hooks: {
      draw: [u => drawMarks(u, latest.current.props.marks ?? [], color)],
      setCursor: [u => point(u.cursor.idx == null || (u.cursor.left ?? -1) < 0 ? undefined : { index: u.cursor.idx, left: u.cursor.left ?? 0 })],
    },
  }
}

/** One value alone makes no line, so it needs its point. */
function lonely(values: ArrayLike<number | null | undefined> | undefined): boolean {
  let count = 0
  for (let i = 0; i < (values?.length ?? 0) && count < 2; i++) if (values?.[i] != null) count++
  return count === 1
}

function drawMarks(u: UPlot, marks: readonly Mark[], color: (name: string) => string) {
  const { ctx, bbox } = u
  const dot = UPlot.pxRatio
  ctx.save()
  ctx.strokeStyle = ctx.fillStyle = color('text-3')
  ctx.lineWidth = dot
  ctx.font = `${11 * dot}px ${color('font-sans')}`
  ctx.textAlign = 'left'
  ctx.textBaseline = 'alphabetic'
  let free = -Infinity // labels must not cover each other
  const place = (mark?: Mark) => (mark ? Math.round(u.valToPos(mark.at, 'x', true)) : Infinity)
  const sorted = [...marks].sort((a, b) => a.at - b.at)
  for (const [i, mark] of sorted.entries()) {
    const x = place(mark)
    if (x < bbox.left || x > bbox.left + bbox.width) continue
    ctx.setLineDash([2 * dot, 2 * dot])
    ctx.beginPath()
    ctx.moveTo(x, bbox.top)
    ctx.lineTo(x, bbox.top + bbox.height)
    ctx.stroke()
    const width = ctx.measureText(mark.text).width
    const left = x + 5 * dot + width > bbox.left + bbox.width ? x - 5 * dot - width : x + 5 * dot
    if (left < free || left + width > place(sorted[i + 1])) continue
    ctx.fillText(mark.text, left, bbox.top + 9 * dot)
    free = left + width + 8 * dot
  }
  ctx.restore()
}
