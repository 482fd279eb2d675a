import type { RouteObject } from 'react-router'

export const routes: RouteObject[] = [{ path: 'connections', lazy: () => import('./ConnectionsPage') }]
