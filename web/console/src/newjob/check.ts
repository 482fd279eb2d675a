import { api, type JobCheck, type JobFile } from '../api/client'

/** Plans a job file, which connects to its systems. */
export async function check(file: JobFile): Promise<JobCheck> {
  return (await api.POST('/editor/check', { body: file })).data!
}

/** The routes of a plan, except those of some source tables. shared marks a target that has several sources. */
export function routesOf(checked: JobCheck | undefined, except?: ReadonlySet<string>) {
  return (checked?.plan?.flows ?? []).flatMap(({ routes }) => {
    const sources = new Map<string, number>()
    for (const { target } of routes) sources.set(target, (sources.get(target) ?? 0) + 1)
    return routes.filter(route => !except?.has(route.read)).map(route => ({ ...route, shared: !!route.target && sources.get(route.target) !== 1 }))
  })
}

/** Whether the job can run without merging tables. */
export function isReady(checked: JobCheck | undefined, except?: ReadonlySet<string>): boolean {
  const routes = routesOf(checked, except)
  return routes.length > 0 && !routes.some(route => route.shared)
}
