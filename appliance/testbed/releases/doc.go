// Package releases checks that what was released keeps working: stored state opens, no part of the public surface is
// missing, and work that a release began continues. The tests have the build tag releases.
//
// testdata has one folder of samples for each release, named after its commit. TestRecord writes such a folder with
// the release's program. Start with samples_test.go.
package releases
