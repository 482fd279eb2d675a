// Package lifecycle tests what becomes of a job after its first run. A seed picks a job and a sequence of events
// (scenario_test.go), a user plays them with real processes and servers (play_test.go), and the package model judges the targets
// and the reports. The timing decides where an event hits a run, but must never decide whether a correct program passes.
package lifecycle
