/** A name, with the lowest number that sets it apart if a job has it already. */
export function freeName(name: string, jobs: readonly { name: string }[] = []): string {
  const taken = new Set(jobs.map(job => job.name))
  let free = name
  for (let n = 2; taken.has(free); n++) free = `${name}-${n}`
  return free
}
