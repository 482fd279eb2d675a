/** From this lag on, someone should look at a job, in milliseconds. */
export const highLag = 30000

/** What went wrong, without where: for cells that show a few words. */
export function cause(error: string): string {
  return shortError(error)
    .replace(/^.*?, line \d+(, column ("[^"]*"|\d+))?: /, '')
    .replace(/^option "[^"]+" of \w+ [\w-]+: /, '')
}

/** An error without the number of its pipeline, for which lists have no room. */
export function shortError(text: string): string {
  return text.replace(/^pipeline \d+: /, '')
}
