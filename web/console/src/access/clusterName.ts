/** The name of a cluster, or undefined if it has only the default of `cluster-name`, which is another product's. */
export const ownName = (cluster: string) => (cluster === 'seatunnel' ? undefined : cluster)
