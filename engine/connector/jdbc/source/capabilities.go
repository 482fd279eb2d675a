package source

import (
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/plugin"
)

var (
	_ cdc.Interpreter        = (*Capture)(nil)
	_ cdc.KeyFinder          = (*Capture)(nil)
	_ plugin.CorrectedSource = (*Source)(nil)
	_ plugin.DataReader      = (*Capture)(nil)
	_ plugin.Selector        = (*Capture)(nil)
	_ plugin.TableCounter    = (*Source)(nil)
	_ plugin.SnapshotSource  = (*Capture)(nil)
	_ plugin.TableNamer      = (*Capture)(nil)
	_ plugin.VerbatimSource  = (*Capture)(nil)
	_ plugin.DataReader      = (*selection)(nil)
	_ plugin.Selector        = (*selection)(nil)
	_ plugin.TableNamer      = (*selection)(nil)
	_ plugin.VerbatimSource  = (*selection)(nil)
	_ plugin.DataReader      = (*Source)(nil)
	_ plugin.KeyedSource     = (*Source)(nil)
	_ plugin.Selector        = (*Source)(nil)
	_ plugin.TableNamer      = (*Source)(nil)
	_ plugin.VerbatimSource  = (*Source)(nil)
)
