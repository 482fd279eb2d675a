// Package growth measures how the cost of a cluster grows with its workers and jobs. Its files have the build tag "processes".
//
// The masters are processes of the program. The workers are hollow, as in Kubernetes' kubemark: they all live in the test's
// process, each with its own port, connections, lease and session, and run real tasks that move no rows. A hollow worker is not a
// member of the cluster, so the figures lack the cost of gossip, of the list of members, and of the workers' history.
package growth
