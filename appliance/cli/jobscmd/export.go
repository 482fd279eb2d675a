package jobscmd

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"gopkg.in/yaml.v3"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
)

// ExportCommand returns seikan export.
func ExportCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "export DIR", Short: "Write the cluster's saved jobs to a folder, without secrets", Args: cmdline.ExactlyOne("a folder"),
		Long: "Export writes a file for each saved job and their triggers to " + manifestFile + ", for seikan apply.\n" +
			"It overwrites only the files of an earlier export, and deletes none.",
		Example: "  seikan export jobs && git add jobs"}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		var all []savedjob.Job
		client, _, err := connect.Dial(c.Context(), t, *p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
		if err == nil {
			err = api.MethodSavedList.Call(c.Context(), client, api.Empty{}, &all)
		}
		details := make([]savedjob.Details, len(all))
		for i := 0; i < len(all) && err == nil; i++ {
			err = api.MethodSavedShow.Call(c.Context(), client, savedjob.Ref{Name: all[i].Name}, &details[i])
		}
		if err == nil {
			err = writeFolder(t, args[0], details)
		}
		if err != nil {
			return err
		}
		return terminal.PrintResult(t, *output, fmt.Sprintf("%s written to %s", terminal.Counted(len(all), "job"), args[0]))
	}
	return c
}

var unsafeInFileName = lazyregexp.New(`[^\pL\pN_-]+`)

func writeFolder(t *terminal.Terminal, dir string, jobs []savedjob.Details) error {
	before, err := readManifest(dir)
	if err != nil {
		return err
	}
	after, texts := manifest{}, map[string][]byte{}
	taken, fileOf := map[string]bool{}, map[string]string{} // taken is in lower case, as some file systems compare names
	for file, entry := range before {
		after[file] = entry
		if entry.Name != "" {
			taken[strings.ToLower(file)], fileOf[entry.Name] = true, file
		}
	}
	for _, j := range jobs {
		file := fileOf[j.Name]
		if !filepath.IsLocal(file) || job.FormatOf(file) != j.Format {
			base := fmt.Sprintf("%.60s", cmp.Or(strings.Trim(unsafeInFileName.ReplaceAllString(j.Name, "-"), "-_"), "job"))
			extension := "." + strings.Replace(j.Format, "hocon", "conf", 1)
			file = base + extension
			for n := 2; taken[strings.ToLower(file)]; n++ {
				file = fmt.Sprintf("%s-%d%s", base, n, extension)
			}
			if _, err := os.Lstat(filepath.Join(dir, file)); err == nil {
				return fmt.Errorf("%s exists and is not from an earlier export; export to an empty folder", filepath.Join(dir, file))
			}
		}
		taken[strings.ToLower(file)] = true
		after[file] = manifestEntry{j.Name, j.Settings}
		texts[file] = []byte(j.Text)
	}
	for _, file := range slices.Sorted(maps.Keys(before)) {
		if texts[file] == nil {
			terminal.PrintNotes(t, file+" is not the file of a saved job; apply would save it")
		}
	}
	if texts[manifestFile], err = yaml.Marshal(after); err != nil {
		return err
	}
	for file, text := range texts {
		path := filepath.Join(dir, file)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, text, 0o666)); err != nil {
			return err
		}
	}
	return nil
}
