//go:build files

package ftpfile

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file/filetest"
)

func TestAMissingEntryDoesNotHideLaterOnes(t *testing.T) { // not parallel, see pauses
	options := server(t)
	root := parts.Env(t, "ftp", "FTP_ROOT")["FTP_ROOT"] // FTP cannot create links
	pause := pauses(t)
	s := filetest.Open(t, connector, options).(*System)
	s.exact = true
	for name, prepare := range map[string]func(entry string) error{
		"DanglingLink": func(entry string) error { return os.Symlink("gone", entry) },
		"FileDeletedDuringTheListing": func(entry string) error {
			pause("LIST", func() {
				if err := os.Remove(entry); err != nil {
					t.Error(err)
				}
			})
			return os.WriteFile(entry, nil, 0o644)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filetest.Make(t, s, "/")
			for _, name := range []string{"a", "c", "d"} {
				if err := os.WriteFile(filepath.Join(root, dir, name), nil, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if err := prepare(filepath.Join(root, dir, "b")); err != nil {
				t.Fatal(err)
			}
			entries, err := s.ReadDir(t.Context(), dir)
			var names []string
			for _, e := range entries {
				names = append(names, path.Base(e.Path))
			}
			if want := []string{"a", "c", "d"}; err != nil || !slices.Equal(names, want) {
				t.Errorf("listed %q, want %q; error %v", names, want, err)
			}
		})
	}
}
