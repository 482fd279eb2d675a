package filetest

import (
	"errors"
	"fmt"
	"slices"

	"seikan/appliance/testbed/seeds"

	"golang.org/x/sync/errgroup"

	"seikan/engine/connector/framework/file"
)

// manyFiles lists a directory that servers return in several parts: of 1000 names at most in HDFS and S3, of 100 in OpenSSH.
func manyFiles(p testDir) {
	count := 1_100
	if seeds.Soak() {
		count = 100_000
	}
	want := make([]string, count)
	var group errgroup.Group
	group.SetLimit(8)
	for i := range want {
		want[i] = fmt.Sprintf("part %06d.csv", i)
		group.Go(func() error {
			h, err := p.sys.Create(p.Context(), p.dir+"/many/"+want[i])
			if err != nil {
				return err
			}
			return errors.Join(h.Sync(), h.Close())
		})
	}
	p.must(group.Wait())
	p.expectList("many", want...)
	if l, ok := p.sys.(file.Lister); ok {
		var got []string
		p.must(l.Files(p.Context(), p.dir, func(i file.Info) error {
			got = append(got, i.Path[len(p.dir+"/many/"):])
			return nil
		}))
		slices.Sort(got)
		if !slices.Equal(got, want) {
			p.Errorf("%d of %d files are listed", len(got), len(want))
		}
	}
	p.must(p.sys.RemoveAll(p.Context(), p.dir+"/many"))
	p.gone("many")
}
