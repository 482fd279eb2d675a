package cli_test

import "testing"

func TestCopyRemediesFitTheTable(t *testing.T) {
	b := newBench(t)
	rows, table := b.file("rows.csv", "id,n\n1,2\n"), "sqlite:"+b.dir+"/shop.db/t"
	b.run("copy", rows, table, "--key", "id").check(t, 0, nil, nil)
	b.run("copy", rows, table).check(t, 1, nil, []string{"use --key id to update"})
	correct := []string{"nothing was written. Correct the value, or the type of its column; to skip"}
	b.run("copy", b.file("word.csv", "id,n\n2,3\n3,abc\n"), table).check(t, 1, nil, correct)
	b.run("copy", b.file("code.csv", "id,n\n2,007\n"), table).check(t, 1, nil, []string{"--evolve to change the table's column to text"})
	wide := b.file("wide.csv", "id,n\n2,2.25\n")
	b.run("copy", wide, table).check(t, 1, nil, []string{"--evolve to widen"})
	b.run("copy", wide, table, "--type", "n=decimal(2,1)").check(t, 1, nil, correct)
}
