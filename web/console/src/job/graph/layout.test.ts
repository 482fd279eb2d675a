import { expect, test } from 'vitest'

import { place, vertexHeight, vertexWidth } from './layout'
import type { Pipeline } from './model'

/** A pipeline of vertices that are connected as in "1>2 2>3"; vertices without an edge from them are sinks. */
function pipeline(id: number, ways: string): Pipeline {
  const edges = ways.split(' ').map(way => way.split('>').map(Number))
  const ids = [...new Set(edges.flat())]
  return {
    pipeline_id: id,
    status: 'RUNNING',
    slots: 1,
    edges: edges.map(([from = 0, to = 0]) => ({ from_vertex_id: from, to_vertex_id: to, rows_per_s: 0, queue_fill_ratio: null })),
    vertices: ids.map(vertex => ({
      vertex_id: vertex,
      kind: edges.some(([from]) => from === vertex) ? (edges.some(([, to]) => to === vertex) ? 'transform' : 'source') : 'sink',
      name: '',
      plugin_name: '',
      tables: [],
      rows_in: 0,
      rows_out: 0,
      rows_per_s: 0,
      busy_ratio: 0,
      backpressured_ratio: 0,
      idle_ratio: 1,
      subtasks: [],
    })),
  }
}

test('rows go from left to right, and the sinks of all pipelines are in the last column', () => {
  const { pipelines } = place([pipeline(1, '1>2 2>3 1>4 4>5'), pipeline(2, '6>7')], () => true, 1000)
  const x = (p: number, vertex: number) => pipelines[p]?.vertices?.get(vertex)?.x ?? 0
  expect(x(0, 1)).toBeLessThan(x(0, 2))
  expect(x(0, 2)).toBeLessThan(x(0, 3))
  expect(x(0, 3)).toBe(x(0, 5))
  expect(x(1, 7)).toBe(x(0, 3))
  expect(pipelines[1]?.y).toBeGreaterThan(pipelines[0]?.height ?? 0)
})

test('the first way through a pipeline is a straight line at the top', () => {
  const at = place([pipeline(1, '1>2 2>3 1>4 4>5 1>6 6>7')], () => true, 1000).pipelines[0]?.vertices
  const y = (vertex: number) => at?.get(vertex)?.y ?? 0
  expect([y(2), y(3)]).toEqual([y(1), y(1)])
  expect(y(4)).toBeGreaterThan(y(2))
  expect(y(6)).toBeGreaterThan(y(4))
})

test.each([
  ['that split', Array.from({ length: 40 }, (_, i) => `1>${i + 2} ${i + 2}>${i + 50}`).join(' '), 81],
  ['that come together', '1>3 2>3 3>4 1>5 5>6 5>7 3>7 2>8 8>9', 9],
])('no two vertices overlap in pipelines %s', (_, ways, count) => {
  const points = [...(place([pipeline(1, ways)], () => true, 1000).pipelines[0]?.vertices?.values() ?? [])]
  expect(points).toHaveLength(count)
  for (const a of points) {
    for (const b of points) expect(a === b || Math.abs(a.x - b.x) >= vertexWidth || Math.abs(a.y - b.y) >= vertexHeight).toBe(true)
  }
})

test('closed pipelines are cards in rows as wide as the room', () => {
  const all = Array.from({ length: 5 }, (_, i) => pipeline(i, '1>2'))
  const { pipelines, width } = place(all, id => id === 3, 700)
  expect(pipelines.map(p => p.x)).toEqual([0, 226, 452, 0, 0])
  expect(pipelines.map(p => !!p.vertices)).toEqual([false, false, false, true, false])
  expect(width).toBeLessThanOrEqual(700)
  expect(pipelines[4]?.y).toBeGreaterThan((pipelines[3]?.y ?? 0) + (pipelines[3]?.height ?? 0))
})
