import type { RouteObject } from 'react-router'

export const routes: RouteObject[] = [
  { path: 'tables', lazy: () => import('./TablesPage') },
  { path: 'tables/lineage', lazy: () => import('./TablePage') },
]
