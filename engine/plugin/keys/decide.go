// Package keys decides by which key a sink finds the rows of its target. The plan derives the key (plugin.Key), the
// sink declares facts (Sink), and Decide is the rule. Start with Choose.
//
// A key that release 0.2.0 did not use must never reach a target that was filled without it: its rows would be doubled.
// The decision therefore depends only on the job and on what the target shows, and a target that was created with the
// key must show that. So all nodes, restarts and later runs decide alike.
package keys

import "seikan/engine/plugin"

// Target is what a sink has found out about its target and a key.
type Target uint8

// The states of a target.
const (
	Unkeyed  Target = iota // it lacks the key and will not get it, or the user may not look
	Created                // the run creates it with the key, or leaves none of its rows
	Keyed                  // it has the key
	OtherKey               // it has another key, which the sink follows by itself
)

// Facts is what Decide needs to know about a table and its sink.
type Facts struct {
	Key plugin.Key
	// Own indicates that the sink has a key without this rule: an option names it, or release 0.2.0 used it.
	Own bool
	// Appends indicates that the job asks to keep every row, as a history of changes does.
	Appends bool
	// Asks indicates that an option asks to replace rows by their key, without naming it.
	Asks bool
	// Changes indicates that the rows are a change stream.
	Changes bool
	// SeaTunnelUses indicates that SeaTunnel's sink would use this key.
	SeaTunnelUses bool
	// Shared indicates that other tables have the same target.
	Shared bool
	// Earlier indicates that the job began with release 0.2.0, or that a node still runs it.
	Earlier bool
	Target  Target
}

// Verdict says whether a sink uses the derived key, and why not.
type Verdict uint8

// The verdicts. With all but Use, the sink writes as release 0.2.0 did.
const (
	NotNeeded Verdict = iota // there is no key, the sink has its own, or the job wants none
	Use
	NotAsked    // nothing in the job calls for the key
	NotDistinct // rows of different tables may have the same key
	BeganWithout
	TargetLacks
)

// Decide returns the verdict for a table.
func Decide(f Facts) Verdict {
	wanted := f.Changes || f.Asks || f.Key.Placeholder || f.SeaTunnelUses
	distinct := !f.Shared && f.Key.Origin != plugin.MergedKey
	switch {
	case f.Key.Columns == nil, f.Own, f.Appends, f.Target == OtherKey:
		return NotNeeded
	case !wanted && !distinct:
		return NotNeeded
	case !wanted:
		return NotAsked
	case !distinct:
		return NotDistinct
	case f.Earlier:
		return BeganWithout
	case f.Target == Unkeyed:
		return TargetLacks
	}
	return Use
}
