package workbook

import "testing"

func TestCellsHaveTheirPlaces(t *testing.T) {
	t.Parallel()
	text, err := AppendText(nil, "<c>")
	if err != nil {
		t.Fatal(err)
	}
	w := &Writer{row: 7}
	const want = `<c r="A7" t="inlineStr"><is><t xml:space="preserve">&lt;c&gt;</t></is></c><c r="B7"/><c r="C7"><v>5</v></c>`
	if got := string(w.place(append(text, Empty+BeginNumber+"5"+EndNumber...))); got != want {
		t.Errorf("got %s", got)
	}
	for column, want := range map[int]string{0: "A", 25: "Z", 26: "AA", 701: "ZZ", 702: "AAA", 16383: "XFD"} {
		if got := columnName(column); got != want {
			t.Errorf("column %d is %s, want %s", column, got, want)
		}
	}
}
