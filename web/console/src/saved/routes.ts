import type { RouteObject } from 'react-router'

export const routes: RouteObject[] = [{ path: 'saved/:name', lazy: () => import('./SavedPage') }]
