package checkcmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
)

// ShadeCommand returns seikan encrypt or seikan decrypt, whichever name says.
func ShadeCommand(t *terminal.Terminal, action string) *cobra.Command {
	return &cobra.Command{
		Use:   action + " FILE",
		Short: map[string]string{"encrypt": "Print a job file with its secrets encrypted", "decrypt": "Print a job file with its secrets decrypted"}[action],
		Long: strings.ToUpper(action[:1]) + action[1:] + " prints the job file as JSON with the secrets of each source and sink " + action + "ed:\n" +
			"username, password, auth, token, access_key, secret_key, and the options that env.shade.options lists.\n" +
			"env.shade.identifier chooses the method: base64, or aes with a 32-byte key in the file env.shade.key-file.",
		Example: "  openssl rand -base64 32 > shade.key\n  seikan " + action + " job.conf > job.json",
		Args:    cmdline.ExactlyOne("a job file"),
		RunE: func(_ *cobra.Command, args []string) error {
			out, file, err := Reshade(args[0], action)
			if err != nil {
				t.Show(err, submit.Excerpts(file))
				return exit.Error{Code: exit.Config}
			}
			fmt.Fprintf(t.Out, "%s\n", out)
			return nil
		},
	}
}

// Reshade returns a job file as JSON with its secret options encrypted or decrypted.
func Reshade(path, action string) ([]byte, *job.File, error) {
	opts := job.Local(nil)
	opts.Raw = true
	file, err := job.Load(path, opts)
	if err != nil {
		return nil, file, err
	}
	change := file.Decrypt
	if action == "encrypt" {
		change = file.Encrypt
	}
	out, err := change(opts)
	return out, file, err
}
