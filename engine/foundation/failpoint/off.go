//go:build !failpoints

package failpoint

// Point does nothing in this build.
func Point(string) {}

// Gate reports that no job has a gate in this build.
func Gate(string) (row int64, ok bool) { return 0, false }
