package savemode

import "seikan/engine/jobfile/option"

// SchemaOption returns the option schema_save_mode.
func SchemaOption() option.Option {
	return option.Option{
		Key: "schema_save_mode", Group: option.Table, Type: option.Enum, Default: CreateIfMissing,
		Choices: []string{Recreate, CreateIfMissing, ErrorIfMissing, Ignore},
		Doc:     "Whether to create the target, or drop and recreate it, before the job starts.",
	}
}

// DataOption returns the option data_save_mode, with the modes that every sink offers and the additional ones.
func DataOption(additional ...string) option.Option {
	return option.Option{
		Key: "data_save_mode", Group: option.Table, Main: true, Type: option.Enum, Default: AppendData,
		Choices: append([]string{DropData, AppendData, ErrorIfData}, additional...),
		Doc:     "What to do with existing rows before the job starts.",
	}
}

// Read returns the modes of a block whose spec has both options.
func Read(opts *option.Values) Modes {
	return Modes{SchemaMode: opts.String("schema_save_mode"), DataMode: opts.String("data_save_mode")}
}
