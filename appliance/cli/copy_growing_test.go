package cli_test

import "testing"

func TestACopyOfNewFilesWaitsForAHalfWrittenLine(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/a.db/t"
	load := []string{"copy", b.dir + "/in/", table, "--set", "discovery_mode=new"}
	const rows = "id,city\n1,Osaka\n2,Nara\n3,Kobe\n"
	in := b.put("in/a.csv", rows+"4")
	b.run("copy", in, table).check(t, 1, nil, []string{"nothing was written"})
	b.run(load...).check(t, 0, nil, []string{"is not read yet"})
	b.put("in/a.csv", rows+"4\n5,Ise")
	b.run(load...).check(t, 1, nil, []string{"nothing was written"})
	b.put("in/a.csv", rows+"4,Otsu\n")
	b.run(append(load, "--strict")...).check(t, 0, nil, nil)
	b.run("copy", table, "-").check(t, 0, []string{rows + "4,Otsu\n"}, nil)
}

func TestAStrictCopyCompletesALineThatItHasReadCutOff(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/a.db/t"
	load := []string{"copy", b.dir + "/in/", table, "--set", "discovery_mode=new", "--key", "id", "--strict"}
	b.put("in/a.csv", "id,city\n1,Osaka\n2,Na")
	b.run(load...).check(t, 0, nil, nil)
	const rows = "id,city\n1,Osaka\n2,Nara\n3,Kobe\n"
	b.put("in/a.csv", rows)
	b.run(load...).check(t, 0, nil, []string{"cut off"})
	b.run("copy", table, "-").check(t, 0, []string{rows}, nil)
}
