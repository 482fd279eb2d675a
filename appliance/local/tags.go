package local

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
)

// checkTags returns an error for a job that requires tags: they belong to the nodes of a cluster, and this process has
// none.
func checkTags(env plan.Env) error {
	if len(env.Tags()) == 0 {
		return nil
	}
	f := env.Raw.Lookup("tag_filter")
	return conf.Diagnostics{{Code: "CFG-064", Pos: f.KeyPos, Message: "tag_filter requires a node with these tags, and in local mode there is none",
		Label: "no node has these tags",
		Help:  "submit the job to the cluster (seikan jobs run FILE -m cluster), or remove tag_filter to run it on this machine"}}
}
