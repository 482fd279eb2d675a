package submit

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

// source returns the job's file as its author wrote it, with secrets masked.
func (j *Job) source() state.Source {
	s := state.Source{Text: j.Source, Format: j.SourceFormat}
	if !j.Filled {
		s = state.Source{Text: j.Text, Format: j.Format}
	}
	s.Text = maskText(s.Text, j.File.Root)
	return s
}

// secretKeyPattern are options that look like secrets, whatever plugin they belong to, also in comments.
const secretKeyPattern = `[\w.-]*(?:password|passwd|pwd|secret|token|access[._-]?key|api[._-]?key|private[._-]?key|credential|authorization)[\w.-]*|auth|username`

// HideSecrets masks the secrets of a part of a configuration in a text about it, such as an error.
func HideSecrets(text string, about *conf.Node) string { return maskText(text, about) }

// maskText hides the secrets of a configuration in the text that it was read from. If one is still there, the text is of no
// use and maskText returns "".
func maskText(text string, root *conf.Node) string {
	keys, secrets := map[string]bool{}, []string{}
	partly := map[string]string{}
	findSecrets(root, Redact(root), keys, &secrets, partly)
	// Values with a password inside must come out exactly as Redact shows them, or Unmask would take them for edited. They
	// are set aside, so that the replacements below cannot change them.
	var aside []string
	for _, value := range slices.SortedFunc(maps.Keys(partly), func(a, b string) int { return cmp.Compare(len(b), len(a)) }) {
		mark := "\x00" + strconv.Itoa(len(aside)) + "\x00"
		text = strings.ReplaceAll(text, strconv.Quote(value), `"`+mark+`"`)
		aside = append(aside, `"`+mark+`"`, strconv.Quote(partly[value]))
	}
	slices.SortFunc(secrets, func(a, b string) int { return cmp.Compare(len(b), len(a)) }) // one may be part of another
	for _, s := range secrets {
		quoted, err := json.Marshal(s)
		if err == nil {
			text = strings.ReplaceAll(text, string(quoted[1:len(quoted)-1]), job.Masked)
		}
		text = strings.ReplaceAll(text, s, job.Masked)
	}
	names := secretKeyPattern
	for k := range keys {
		names += "|" + regexp.QuoteMeta(k)
	}
	option, err := regexp.Compile(`(?i)((?:^|[\s{,;"'])(?:` + names + `)["']?[ \t]*[:=][ \t]*)("""(?s:.*?)"""|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|[^\s,;{}\[\]"'#]+)|"(?:[^"\\\n]|\\.)*"`)
	if err != nil {
		return ""
	}
	text = option.ReplaceAllStringFunc(text, func(found string) string {
		m := option.FindStringSubmatch(found)
		switch value := m[2]; {
		case value == "":
			return found // a quoted text, which has no options: secret.Mask masks it without breaking its quotes
		case strings.HasPrefix(value, "${"), strings.HasPrefix(value, `"${`):
			return found // a variable; its value is not here
		case strings.HasPrefix(value, "'"):
			return m[1] + "'" + job.Masked + "'"
		default:
			return m[1] + `"` + job.Masked + `"`
		}
	})
	text = secret.Mask(strings.NewReplacer(aside...).Replace(text))
	for _, s := range secrets {
		if strings.Contains(text, s) {
			return ""
		}
	}
	return text
}

// minSecretLength is the length from which on a secret is searched for in the whole text. Shorter ones appear in ordinary words; they
// are masked after the names of their options.
const minSecretLength = 5

// findSecrets collects the names of options that are masked, and their values. partly gets the masked form of each value
// that has a password inside.
func findSecrets(v, shown *conf.Node, keys map[string]bool, secrets *[]string, partly map[string]string) {
	if v.Scalar() && v.Text != shown.Text {
		partly[v.Text] = shown.Text
	}
	for i, f := range v.Fields {
		other := shown.Fields[i].Value
		if f.Key == "schema" || f.Key == "fields" || f.Key == "columns" { // names and types of columns
			continue
		}
		if other.Scalar() && other.Text == job.Masked && (!f.Value.Scalar() || f.Value.Text != job.Masked) {
			keys[f.Key] = true
			if !strings.EqualFold(f.Key, "username") { // not a secret by itself, and often an ordinary word
				values(f.Value, secrets)
			}
			continue
		}
		findSecrets(f.Value, other, keys, secrets, partly)
	}
	for i, item := range v.Items {
		findSecrets(item, shown.Items[i], keys, secrets, partly)
	}
}

func values(v *conf.Node, out *[]string) {
	if v.Scalar() && len(v.Text) >= minSecretLength && !strings.HasPrefix(v.Text, "${") {
		*out = append(*out, v.Text)
	}
	for _, f := range v.Fields {
		values(f.Value, out)
	}
	for _, item := range v.Items {
		values(item, out)
	}
}
