import { useQuery } from '@tanstack/react-query'

import { api, type JobFile, type Problem } from '../../api/client'
import type { components } from '../../api/schema'

type Reopened = components['schemas']['Reopened']

/** A part of a job file that only the editor can change. */
export type CustomPart = components['schemas']['CustomPart']

/** What the wizard cannot change in a saved job file. */
export function useReopened(file: JobFile | undefined) {
  return useQuery<Reopened, Problem>({
    queryKey: ['reopened', file],
    queryFn: async ({ signal }) => (await api.POST('/editor/choices', { body: file!, signal })).data!,
    enabled: !!file,
    placeholderData: undefined,
    staleTime: Infinity,
  })
}

/** The transforms of the file that the choices cannot express, by table. */
export function customTransforms(custom: readonly CustomPart[] = []): Map<string, CustomPart[]> {
  const byTable = new Map<string, CustomPart[]>()
  for (const part of custom.filter(({ section }) => section === 'transform')) {
    for (const table of part.tables ?? []) byTable.set(table, [...(byTable.get(table) ?? []), part])
  }
  return byTable
}
