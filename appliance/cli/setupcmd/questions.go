package setupcmd

import (
	"errors"
	"slices"
	"strings"

	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/setup"
	"seikan/storage/open"
)

// askForAnswers asks for everything, with the current values as defaults.
func askForAnswers(q *terminal.Questioner, a setup.Answers) (setup.Answers, error) {
	a.ClusterName = q.One("cluster name, the same on every node and client", a.ClusterName, func(s string) error {
		if s == "" {
			return errors.New("expected a name")
		}
		return nil
	})
	members := q.One("members: host or host:port of all nodes, including this one, separated by commas", strings.Join(a.Members, ","), func(s string) error {
		for m := range strings.SplitSeq(s, ",") {
			if _, err := config.ParseMember(m); err != nil {
				return err
			}
		}
		return nil
	})
	a.Members = nil
	for m := range strings.SplitSeq(members, ",") {
		a.Members = append(a.Members, strings.TrimSpace(m))
	}
	a.Port = q.Number("port of the node", a.Port, 1, 65535)
	a.HTTPPort = q.Number("port of the console and REST V2, 0 to turn both off", a.HTTPPort, 0, 65535)
	if len(a.Members) > 1 {
		a.BackupCount = q.Number("how many nodes may fail at once", a.BackupCount, 0, 6)
	}
	a.Remote = setup.Remote(q.One(setup.RemoteDoc+": "+remotes, string(a.Remote), func(s string) error {
		if !slices.Contains(setup.Remotes, setup.Remote(s)) {
			return errors.New("expected " + remotes)
		}
		return nil
	}))
	kind := q.One("where to store checkpoints: "+strings.Join(open.Kinds, ", "), a.Storage.Kind, func(s string) error {
		if !slices.Contains(open.Kinds, s) {
			return errors.New("expected one of " + strings.Join(open.Kinds, ", "))
		}
		return nil
	})
	if kind != a.Storage.Kind {
		a.Storage = setup.Storage{Kind: kind, Keys: map[string]string{}}
	}
	for _, k := range setup.StorageKeys(kind) {
		now := a.Storage.Keys[k.Name]
		if !setup.Asked(k) && now == "" {
			continue
		}
		what, _, _ := strings.Cut(k.Doc, ". ")
		what = "  " + k.Name + ": " + strings.ReplaceAll(what, "`", "")
		v := ""
		if k.Sensitive {
			v = q.Secret(what)
		} else {
			if k.Example != "" && now == "" {
				what += ", such as " + k.Example
			}
			v = q.One(what, now, func(s string) error {
				if s == "" && k.Required {
					return errors.New("a value is required")
				}
				return nil
			})
		}
		if v != "" {
			a.Storage.Keys[k.Name] = v
		}
	}
	if q.Ended {
		return a, errors.New("no files were written: not all questions were answered")
	}
	return a, nil
}
