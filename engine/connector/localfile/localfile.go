// Package localfile is the LocalFile connector: files of the node's own file system.
package localfile

import (
	"errors"
	"net/url"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

func init() {
	file.Register(connector)
}

var connector = file.Connector{
	Name:    "LocalFile",
	Summary: "files on the node where the job runs, including mounted file systems.",
	Doc: "In a cluster, all tasks of the job run on one node, which has the files. If that node is offline, the job waits for it, " +
		"unless another node has the same directories at the same paths: a network file system (NFS, SMB, Ceph, Lustre) mounted from the same address, or a directory shared by containers on one host. " +
		"Then the job resumes there. A node that loses the mount gets no tasks of the job until the file system is mounted again.",
	MultiTable: true,
	NodeBound:  "LocalFile reads and writes the file system of one node",
	Scheme: &plugin.Scheme{Names: []string{"file"}, Form: "file:///PATH", Parse: func(text string) (plugin.Location, error) {
		at, err := url.Parse(text)
		if err != nil || at.Path == "" || at.Host+at.RawQuery+at.Fragment != "" {
			return plugin.Location{}, errors.New("the URL does not refer to a local file")
		}
		return plugin.Location{Options: conf.ObjectOf(), Path: at.Path}, nil
	}},
	Open: openSystem,
}
