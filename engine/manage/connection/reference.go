package connection

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/secretstore"
	"seikan/engine/manage/submit"
)

// referenceStart begins a reference to a secret outside Seikan.
const referenceStart = "${secret:"

// referencesKey is an entry of the sealed options that turns their references on. Without it they are text, as they were when
// earlier releases saved them. Those releases refuse a connection with the entry, and so never send a reference as a password.
const referencesKey = "secret_references"

// referencesSince is the first release that resolves references.
const referencesSince = "0.3.0"

// standIn replaces a reference while a text is searched for passwords.
const standIn = "seikanSecretReference"

var (
	// reference matches ${secret:NAME}, also with an invalid name.
	reference = lazyregexp.New(`\$\{secret:([^}]*)\}`)
	// onlyReference matches a value that is a reference, or an Authorization header with one.
	onlyReference = lazyregexp.New(`^((Bearer|Basic|Token|ApiKey) )?\$\{secret:[^}]*\}$`)
	// beforeURLValue matches the text before a password in the login or in a parameter of a URL.
	beforeURLValue = lazyregexp.New(`(://[^/\s;]*:|[?&][\w.-]+=)$`)
)

// loginKeys are the options that say who logs in. They are not secret, but are often issued together with a secret.
var loginKeys = []string{"user", "username", "access_key", "secret_id", "oauth2_client_id", "auth.api_key_id", "schema_registry_user"}

// withReferences returns the texts below v that have a reference, or the start of one.
func withReferences(v *conf.Node) (found []*conf.Node) {
	if v.Scalar() && strings.Contains(v.Text, referenceStart) {
		return []*conf.Node{v}
	}
	for _, f := range v.Fields {
		found = append(found, withReferences(f.Value)...)
	}
	for _, item := range v.Items {
		found = append(found, withReferences(item)...)
	}
	return found
}

// checkReferences refuses malformed references, and those in places that are not masked. Addresses and names become part of
// plans, checkpoints and the history, where a secret must not be stored and its rotation would look like another system.
func checkReferences(spec *option.Spec, values *conf.Node) error {
	replaced := values.Clone()
	for _, f := range replaced.Fields {
		for _, v := range withReferences(f.Value) {
			v.Text = reference.ReplaceAllStringFunc(v.Text, func(found string) string {
				if secretstore.IsName(nameIn(found)) {
					return standIn
				}
				return found
			})
			if strings.Contains(v.Text, referenceStart) {
				return submit.Invalid("option %q has an invalid reference: in ${secret:NAME}, NAME starts with a letter "+
					"and has only letters, digits, _ and -", advice.Option(f.Key))
			}
		}
	}
	for _, f := range masked(spec, replaced).Fields {
		shown := string(conf.JSON(f.Value))
		isVisible := strings.Contains(shown, standIn) || strings.Contains(shown, referenceStart)
		if isVisible && !slices.Contains(loginKeys, f.Key) {
			return submit.Invalid("option %q cannot refer to a secret there, because addresses and names appear in plans and in the history; "+
				"refer to secrets for passwords, tokens and user names", advice.Option(f.Key))
		}
	}
	return nil
}

// checkFormerText refuses an edit that would turn text into a reference, which an earlier release has stored as a value.
func checkFormerText(old, given, merged *conf.Node) error {
	if old.Get(referencesKey) != nil {
		return nil
	}
	hasReference := func(options *conf.Node, key string) bool {
		return options.Get(key) != nil && withReferences(options.Get(key).Value) != nil
	}
	for _, f := range old.Fields {
		if hasReference(old, f.Key) && hasReference(merged, f.Key) && !hasReference(given, f.Key) {
			return submit.Invalid("option %q must be entered again, because it contains ${secret:, which now refers to a secret; "+
				"if that is part of a password, store the password as a secret", advice.Option(f.Key))
		}
	}
	return nil
}

func nameIn(reference string) string { return reference[len(referenceStart) : len(reference)-1] }

// showReferences changes the masked options shown so that they have each value whose only secrets are references.
func showReferences(shown, values *conf.Node) {
	if values.Scalar() && hasOnlyReferences(values.Text, shown.Text == secret.Masked) {
		shown.Text = values.Text
	}
	for _, f := range shown.Fields {
		if own := values.Get(f.Key); own != nil {
			showReferences(f.Value, own.Value)
		}
	}
	for i := range min(len(shown.Items), len(values.Items)) {
		showReferences(shown.Items[i], values.Items[i])
	}
}

// hasOnlyReferences reports whether a text has references and no other secret. isSecret indicates that all of it is one.
func hasOnlyReferences(text string, isSecret bool) bool {
	if isSecret {
		return onlyReference.MatchString(text)
	}
	replaced := reference.ReplaceAllString(text, standIn)
	isLiteral := func(s secret.Span) bool { return replaced[s.Start:s.End] != standIn }
	return replaced != text && !slices.ContainsFunc(secret.Find(replaced), isLiteral)
}

// resolve replaces the references in the options of a connection by the values that read returns. It reads each secret once,
// and does not search a value for references. The references remain as conf.Node.Template.
func resolve(ctx context.Context, values *conf.Node, read func(ctx context.Context, name string) (string, error)) error {
	known := map[string]string{}
	for _, v := range withReferences(values) {
		var out strings.Builder
		done := 0
		for _, at := range reference.FindAllStringIndex(v.Text, -1) {
			name := nameIn(v.Text[at[0]:at[1]])
			if known[name] == "" {
				value, err := read(ctx, name)
				if err != nil {
					return err
				}
				known[name] = value
			}
			before := reference.ReplaceAllString(v.Text[:at[0]], standIn)
			out.WriteString(v.Text[done:at[0]] + escapedAfter(before, known[name]))
			done = at[1]
		}
		v.Template = secret.Mask(reference.ReplaceAllString(v.Text, standIn))
		v.Text = out.String() + v.Text[done:]
	}
	return nil
}

// escapedAfter returns a value as it must be written after a text: in a URL, between quotation marks as in JAAS, or as it is.
func escapedAfter(before, value string) string {
	switch {
	case beforeURLValue.MatchString(before):
		return secret.InURL(value)
	case strings.HasSuffix(strings.ReplaceAll(before, " ", ""), `="`):
		return strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value)
	}
	return value
}
