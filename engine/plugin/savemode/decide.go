package savemode

// The values of schema_save_mode.
const (
	Recreate        = "RECREATE_SCHEMA"
	CreateIfMissing = "CREATE_SCHEMA_WHEN_NOT_EXIST"
	ErrorIfMissing  = "ERROR_WHEN_SCHEMA_NOT_EXIST"
	Ignore          = "IGNORE"
)

// The values of data_save_mode. Not every sink offers the last two, and SeaTunnel does not have UPSERT_DATA.
const (
	DropData         = "DROP_DATA"
	AppendData       = "APPEND_DATA"
	ErrorIfData      = "ERROR_WHEN_DATA_EXISTS"
	CustomProcessing = "CUSTOM_PROCESSING"
	UpsertData       = "UPSERT_DATA"
)

// SchemaStep says what happens to the target itself.
type SchemaStep uint8

// The schema steps.
const (
	KeepTarget     SchemaStep = iota // leave the target as it is, even if it is missing
	CreateTarget                     // create the missing target
	RecreateTarget                   // drop the existing target and create it
	FailMissing                      // fail, because the target is missing
)

// DataStep says what happens to the rows of the target.
type DataStep uint8

// The data steps.
const (
	KeepRows     DataStep = iota // do nothing
	DeleteRows                   // delete all rows
	RequireEmpty                 // fail if there are rows
	RequireKey                   // fail if there are rows that new ones could not replace by key
	RunCustomSQL                 // run the option custom_sql
)

var schemaSteps = map[string]struct{ ifMissing, ifExists SchemaStep }{
	Recreate:        {CreateTarget, RecreateTarget},
	CreateIfMissing: {CreateTarget, KeepTarget},
	ErrorIfMissing:  {FailMissing, KeepTarget},
	Ignore:          {KeepTarget, KeepTarget},
}

var dataSteps = map[string]DataStep{
	DropData:         DeleteRows,
	AppendData:       KeepRows,
	ErrorIfData:      RequireEmpty,
	CustomProcessing: RunCustomSQL,
	UpsertData:       RequireKey,
}

// Modes holds the values of schema_save_mode and data_save_mode.
type Modes struct{ SchemaMode, DataMode string }

// Facts is what a connector knows about a target before the save modes are applied.
type Facts struct {
	// Exists says that the target exists.
	Exists bool
	// Empty says that the target is known to have no rows. A connector need not query the target to find out: it can
	// leave Empty false, and look for rows only if the plan has a step that needs them.
	Empty bool
	// ReplacedOnCommit says that the job's first commit replaces the old rows, which must stay until then.
	ReplacedOnCommit bool
	// NewMayHaveRows says that the target may have rows right after it is created, as an external table can.
	NewMayHaveRows bool
}

// Plan is what to do before a job writes to a target: first the schema step, then the data step. The zero Plan does
// nothing.
type Plan struct {
	Schema SchemaStep
	Data   DataStep
}

// Creates reports whether the plan creates the target, after dropping it if necessary.
func (p Plan) Creates() bool { return p.Schema == CreateTarget || p.Schema == RecreateTarget }

// Decide returns the plan for a target.
func Decide(m Modes, target Facts) Plan {
	if target.Exists && target.ReplacedOnCommit {
		return Plan{}
	}
	plan := Plan{Schema: schemaSteps[m.SchemaMode].ifMissing, Data: m.DataStep()}
	if target.Exists {
		plan.Schema = schemaSteps[m.SchemaMode].ifExists
	}
	if plan.Schema == FailMissing {
		return Plan{Schema: FailMissing}
	}
	mayHaveRows := target.Exists && !target.Empty
	if plan.Creates() {
		mayHaveRows = target.NewMayHaveRows
	}
	if !mayHaveRows && (plan.Data == DeleteRows || plan.Data == RequireEmpty) {
		plan.Data = KeepRows
	}
	return plan
}

// Creates reports whether a missing target is created.
func (m Modes) Creates() bool { return schemaSteps[m.SchemaMode].ifMissing == CreateTarget }

// RequiresTarget reports whether a missing target is an error.
func (m Modes) RequiresTarget() bool { return schemaSteps[m.SchemaMode].ifMissing == FailMissing }

// Recreates reports whether an existing target is replaced by a new one.
func (m Modes) Recreates() bool { return schemaSteps[m.SchemaMode].ifExists == RecreateTarget }

// DataStep returns the data step for a target that is kept and has rows.
func (m Modes) DataStep() DataStep { return dataSteps[m.DataMode] }

// Deletes reports whether existing rows are deleted, either by the plan or by the first commit. The effects of
// custom_sql are not known and do not count.
func (m Modes) Deletes() bool { return m.Recreates() || m.DataStep() == DeleteRows }

// NeedsRowCheck reports whether the plan or its preview can depend on whether the target has rows.
func (m Modes) NeedsRowCheck() bool { return m.Deletes() || m.DataStep() == RequireEmpty }
