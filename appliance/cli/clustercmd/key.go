package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/setup"
	"seikan/engine/foundation/keyring"
)

// keyCommand has what the commands for the cluster key share.
type keyCommand struct {
	t       *terminal.Terminal
	target  *connect.Target
	output  *string
	request api.KeyRequest
	to      string // where the changed key file goes; "": it replaces this host's

	client *api.Client
	file   string // this host's key file
}

func clusterKeyCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	k := &keyCommand{t: t, target: p, output: output}
	c := &cobra.Command{
		Use:   "key",
		Short: "Rotate the cluster key",
		Example: "  seikan cluster key add      # then copy the key file to every node\n" +
			"  seikan cluster key reseal\n" +
			"  seikan cluster key retire   # then copy the key file again",
		Args: cmdline.KnownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	add := k.step("add", "Add a new key to this host's key file", k.add)
	reseal := k.step("reseal", "Activate the newest key, and seal the stored secrets with it", k.reseal)
	retire := k.step("retire", "Remove the older keys from this host's key file, once nothing needs them", k.retire)
	for _, edit := range []*cobra.Command{add, retire} {
		edit.Flags().StringVar(&k.to, "to", "", "write the changed key file to `FILE` instead, or with - to standard output")
	}
	reseal.Flags().BoolVar(&k.request.SkipOffline, "skip-offline", false, "do not wait for offline nodes, which take no jobs until they have the key")
	retire.Flags().BoolVar(&k.request.DeleteBackups, "delete-backups", false, "delete the backups that need an older key")
	c.AddCommand(k.step("status", "Show the keys of each node, what needs them, and the next step", k.status), add, reseal, retire,
		k.step("forget-hash-key", "Delete the hash key of masks if the cluster key that sealed it is lost", k.forgetHashKey))
	return c
}

func (k *keyCommand) step(name, short string, run func(context.Context) error) *cobra.Command {
	return &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		client, cfg, err := connect.Dial(c.Context(), k.t, *k.target, slog.New(terminal.NewLogHandler(k.t, slog.LevelWarn)))
		if err != nil {
			return err
		}
		k.client, k.file = client, cfg.ClusterKeyFile
		return run(c.Context())
	}}
}

func askKey[A any](ctx context.Context, k *keyCommand, method api.Method[api.KeyRequest, A], answer *A) error {
	err := method.Call(ctx, k.client, k.request, answer)
	// Only a node of an earlier release lacks the method, and its error has no code when another node forwards it.
	if err != nil && strings.Contains(err.Error(), "does not support") {
		return fmt.Errorf("%w; upgrade all nodes first", err)
	}
	return err
}

// ring reads this host's key file, which must have the active key.
func (k *keyCommand) ring(active string) (keyring.Ring, error) {
	file, err := os.ReadFile(k.file)
	if err != nil {
		return nil, fmt.Errorf("read the cluster key: %w", err)
	}
	ring, err := keyring.Parse(file)
	if err == nil && ring.Find(active) == nil {
		err = fmt.Errorf("%s does not have the active key %s; copy the file from the master", k.file, active)
	}
	return ring, err
}

// write stores a changed key file, and prints what was done and what comes next.
func (k *keyCommand) write(ring keyring.Ring, done, next string) error {
	if k.to == "-" {
		fmt.Fprintf(k.t.Err, "%s; make this output the key file of every node%s\n", done, next)
		_, err := k.t.Out.Write(ring.Encode())
		return err
	}
	path := cmp.Or(k.to, k.file)
	if err := setup.ReplaceKey(path, ring.Encode()); err != nil {
		return fmt.Errorf("%w; run the command as root, or write the file elsewhere with --to", err)
	}
	return terminal.PrintResult(k.t, *k.output, fmt.Sprintf("%s; copy %s to every node%s", done, path, next))
}

func (k *keyCommand) add(ctx context.Context) error {
	var r api.KeyReport
	if err := askKey(ctx, k, api.MethodKeyStatus, &r); err != nil {
		return err
	}
	ring, err := k.ring(r.Active)
	if err != nil {
		return err
	}
	const next = ", and then run seikan cluster key reseal"
	if newest := keyring.ID(ring.Newest()); newest != r.Active {
		return k.write(ring, "key "+newest+" has been added already", next)
	}
	for _, n := range r.Nodes {
		if slices.Contains(n.Keys, r.Active) && n.Keys[len(n.Keys)-1] != r.Active {
			return fmt.Errorf("%s has a new key already; copy its key file to every node%s", n.Addr, next)
		}
	}
	if len(ring) == keyring.MaxKeys {
		return fmt.Errorf("%s has %d keys, which is the limit; run seikan cluster key retire first", k.file, len(ring))
	}
	ring = append(ring, keyring.NewKey())
	return k.write(ring, "added key "+keyring.ID(ring.Newest()), next)
}

func (k *keyCommand) reseal(ctx context.Context) error {
	for step := (api.Resealing{}); !step.Done; {
		if err := askKey(ctx, k, api.MethodKeyReseal, &step); err != nil {
			return err
		}
		if step.Texts > 0 {
			fmt.Fprintf(k.t.Err, "resealed %d stored values\n", step.Texts)
		}
	}
	return k.status(ctx)
}

func (k *keyCommand) retire(ctx context.Context) error {
	var r api.KeyReport
	if err := askKey(ctx, k, api.MethodKeyRetire, &r); err != nil {
		return err
	}
	ring, err := k.ring(r.Active)
	if err != nil {
		return err
	}
	older := slices.Index(ring.IDs(), r.Active)
	if older == 0 {
		return k.write(ring, "the older keys have been removed already", "")
	}
	return k.write(ring[older:], "removed key "+strings.Join(ring[:older].IDs(), ", "), ", also to those that are offline")
}

func (k *keyCommand) forgetHashKey(ctx context.Context) error {
	if err := askKey(ctx, k, api.MethodKeyForgetHashKey, nil); err != nil {
		return err
	}
	return terminal.PrintResult(k.t, *k.output, "the hash key is deleted; new hashes do not match those in the targets, so copy hashed tables again, "+
		"and start jobs with masks from the beginning")
}

func (k *keyCommand) status(ctx context.Context) error {
	var r api.KeyReport
	if err := askKey(ctx, k, api.MethodKeyStatus, &r); err != nil {
		return err
	}
	if *k.output == "json" {
		return terminal.PrintJSON(k.t, r)
	}
	if err := terminal.PrintTable(k.t, *k.output, r.Nodes, "NODE\tKEYS\tACTIVE\tPROBLEM", func(n api.NodeKeys) []any {
		if n.Error != "" {
			n.Problem = "does not respond"
		}
		return []any{n.Addr, strings.Join(n.Keys, ","), n.Active, n.Problem}
	}); err != nil {
		return err
	}
	fmt.Fprintf(k.t.Out, "\nstored values that need an older key: %d\nbackups that need an older key: %d\n", r.Stale, len(r.Backups))
	for _, name := range r.Backups {
		fmt.Fprintln(k.t.Out, "  "+name)
	}
	if len(r.Unreadable) > 0 {
		fmt.Fprintln(k.t.Out, "secrets that no key opens:")
	}
	for _, owner := range r.Unreadable {
		fmt.Fprintf(k.t.Out, "  %s %q\n", owner.Kind, owner.Name)
	}
	fmt.Fprintln(k.t.Out, "next: "+nextKeyStep(r, k.file))
	return nil
}

// nextKeyStep says what an administrator can do next.
func nextKeyStep(r api.KeyReport, file string) string {
	differs := func(n api.NodeKeys) bool { return n.Error == "" && !slices.Equal(n.Keys, r.Keys) }
	switch {
	case slices.ContainsFunc(r.Nodes, differs):
		return "copy the latest key file to every node"
	case len(r.Unreadable) > 0:
		return (&api.KeyStatus{File: file, Unreadable: r.Unreadable}).Remedy()
	case r.Stale > 0, r.Active != r.Keys[len(r.Keys)-1], len(r.Keys) > 1 && !r.Resealed:
		return "seikan cluster key reseal"
	case len(r.Backups) > 0:
		return "seikan cluster key retire, once these backups have expired or with --delete-backups"
	case len(r.Keys) > 1:
		return "seikan cluster key retire"
	}
	return "nothing; seikan cluster key add begins a rotation"
}
