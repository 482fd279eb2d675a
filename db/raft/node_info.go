package raft

import (
	"strconv"
	"strings"
	"time"
)

// nodeInfo is what a node reports about itself.
type nodeInfo struct {
	id       string
	index    uint64 // its commit index
	schema   int    // the newest schema that its program knows
	nonVoter bool   // its role never votes
	process  string // random ID of its process
	copy     copyState

	sync time.Duration // time of an fsync on its disk; 0: not reported
}

// parse reads the infoText of another node.
func (a *nodeInfo) parse(url string) {
	a.schema = defaultSchema
	_, text, _ := strings.Cut(url, "://")
	for part := range strings.SplitSeq(text, ",") {
		switch key, value, _ := strings.Cut(part, "="); key {
		case "schema":
			if v, err := strconv.Atoi(value); err == nil {
				a.schema = v
			}
		case "process":
			a.process = value
		case "sync":
			if v, err := time.ParseDuration(value); err == nil {
				a.sync = v
			}
		case "copy":
			if v, err := strconv.ParseInt(value, 10, 32); err == nil {
				a.copy = copyState(v)
			}
		case "voteless":
			a.nonVoter = true
		}
	}
}
