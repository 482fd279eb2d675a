import type { RouteObject } from 'react-router'

export const routes: RouteObject[] = [
  { path: 'new', lazy: () => import('./NewJobPage') },
  { path: 'saved/:name/edit', lazy: () => import('./EditJobPage') },
]
