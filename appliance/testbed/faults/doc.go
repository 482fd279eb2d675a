// Package faults tests clusters whose nodes have their own network and mount namespaces under kills, pauses, network
// partitions, full and slow disks, wrong clocks, and upgrades. Start with scene_test.go.
package faults
