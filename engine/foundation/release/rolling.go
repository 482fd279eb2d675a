package release

// The features in this file only wait for the nodes of a rolling upgrade: no stored run depends on them. Delete each one, with the code
// for its absence, in the release after its own. A convention test fails once Previous has one of them.

// The features of 0.6.0, which go in 0.7.0.
const (
	// SpreadFiles lets the subtasks of a job with shared files use all nodes that see them. An older master would not find where it ran.
	SpreadFiles Feature = "0.6.0"
	// BuiltInAuthority lets a cluster issue the certificates of its nodes. An older node would be locked out.
	BuiltInAuthority Feature = "0.6.0"
	// SealedOriginals seals the secrets in lists and in texts with the date of a start. An older node could not open the job.
	SealedOriginals Feature = "0.6.0"
	// UndoablePauses records in each job which bulk pause has paused it. An older node would forget that.
	UndoablePauses Feature = "0.6.0"
)
