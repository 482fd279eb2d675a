/** From this lag on, someone should look at a job, in milliseconds. */
export const highLag = 30000
