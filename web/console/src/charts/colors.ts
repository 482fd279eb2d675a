import type { Color, Line } from './types'

const order: Color[] = ['c1', 'c2', 'c3', 'c4', 'c5', 'c6']

/** Each line of a chart has its own dash, so that color is never the only difference. */
export const dashes = [[], [6, 3], [2, 3], [8, 3, 2, 3], [1, 4], [10, 4]]

/** The color of the chart's i-th line. */
export function colorOf(line: Line, i: number): Color {
  return line.color ?? order[i % order.length] ?? 'c1'
}

/** Reads the tokens of the current theme: a canvas can't use CSS variables. */
export function palette(): (name: string) => string {
  const style = getComputedStyle(document.documentElement)
  return name => style.getPropertyValue(`--${name}`).trim()
}
