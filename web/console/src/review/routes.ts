import type { RouteObject } from 'react-router'

export const routes: RouteObject[] = [
  { path: 'saved/:name/review', lazy: () => import('./ReviewPage') },
  { path: 'jobs/:job/schema', lazy: () => import('./SchemaPage') },
]
