package job

import (
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// originals is the section of a stored job that has the sealed form of each value which is masked in its place. The key is a digest
// of that place, and is authenticated. The section also refers to the StartVariables that these values use, so that a start fills
// them in with the rest of the text.
const originals = "sealed_originals"

// olderReleases is the key in originals of an empty sealed value. Earlier releases fail on it, and quote the key, instead of running the
// job with the masked forms.
const olderReleases = "a secret that needs release 0.6.0 or later"

// SealRest returns a copy of a result of Seal in which the remaining secrets are sealed too: items of lists, and texts that refer
// to StartVariables. It reports whether there were any. Releases before 0.6.0 cannot open the result.
func (s *Sealer) SealRest(v *conf.Node, sensitive func(plugin, key string) bool) (out *conf.Node, found bool) {
	out = v.Clone()
	shown := cutSection(out, previews)
	kept := cutSection(out, originals)
	maskedForms := s.openDatedMaps(out, sensitive)
	eachSecret(out, "", "", sensitive, func(e *conf.Field) {
		if strings.EqualFold(e.Key, "username") {
			return
		}
		eachValue(e.Value, "", func(list *conf.Node, _ string) {
			for _, item := range list.Items {
				maskedForms[item] = Masked
			}
		})
	})
	eachValue(out, "", func(v *conf.Node, path string) {
		if v.Kind != conf.String || v.Text == "" || strings.HasPrefix(v.Text, sealed) {
			return
		}
		masked, known := maskedForms[v]
		if !known {
			masked = secret.Mask(v.Text)
		}
		place := change.Digest(path)
		if masked == v.Text || kept.Get(place) != nil {
			return
		}
		kept.Put(place, s.SealText(place, v.Text))
		for _, name := range StartVariables {
			if reference := "${" + name + "}"; strings.Contains(v.Text, reference) && kept.Get(name) == nil {
				kept.Put(name, reference)
			}
		}
		v.Text, v.Quoted = masked, true
		found = true
	})
	if !found {
		return v, false
	}
	if kept.Get(olderReleases) == nil {
		kept.Put(olderReleases, sealed)
	}
	if len(shown.Fields) > 0 {
		out.Fields = append(out.Fields, conf.Entry(previews, shown))
	}
	out.Fields = append(out.Fields, conf.Entry(originals, kept))
	return out, true
}

// openDatedMaps opens the sealed maps that are written as texts and refer to StartVariables, such as the body of a request with a
// password. It returns their masked forms.
func (s *Sealer) openDatedMaps(root *conf.Node, sensitive func(plugin, key string) bool) map[*conf.Node]string {
	maskedForms := map[*conf.Node]string{}
	_ = changeIn(root, "", "", func(plugin, path string, e *conf.Field) (string, error) {
		stored := e.Value.Text
		if !strings.HasPrefix(stored, sealed) || isSecretOption(plugin, path, e.Key, sensitive) {
			return stored, nil
		}
		text, err := s.OpenText(e.Key, stored)
		if err != nil || !refersToStart(text) { // a start reports what cannot be opened
			return stored, nil
		}
		tree := option.Inline(conf.TextAt(e.Value.Pos, text), conf.Object)
		eachSecret(tree, plugin, path+e.Key+".", sensitive, maskField)
		maskTexts(tree)
		masked := string(conf.JSON(tree))
		if tree.Kind != conf.Object || !strings.Contains(masked, Masked) || masked == text {
			return stored, nil
		}
		maskedForms[e.Value] = masked
		return text, nil
	})
	return maskedForms
}

// maskedInPlace returns the values that SealRest has masked.
func maskedInPlace(root *conf.Node) map[*conf.Node]bool {
	kept := root.Get(originals)
	if kept == nil {
		return nil
	}
	found := map[*conf.Node]bool{}
	eachValue(root, "", func(v *conf.Node, path string) {
		if strings.Contains(v.Text, Masked) && kept.Value.Get(change.Digest(path)) != nil {
			found[v] = true
		}
	})
	return found
}

// openRest reverses SealRest, and fills in the start.
func (s *Sealer) openRest(root *conf.Node) (err error) {
	kept := cutSection(root, originals)
	if len(kept.Fields) == 0 {
		return nil
	}
	var pairs []string
	for _, e := range kept.Fields {
		if slices.Contains(StartVariables, e.Key) {
			pairs = append(pairs, "${"+e.Key+"}", e.Value.Text)
		}
	}
	start := strings.NewReplacer(pairs...)
	eachValue(root, "", func(v *conf.Node, path string) {
		if err != nil || !strings.Contains(v.Text, Masked) {
			return
		}
		if original := kept.Get(change.Digest(path)); original != nil {
			var text string
			text, err = s.OpenText(original.Key, original.Value.Text)
			v.Text = start.Replace(text)
		}
	})
	return err
}
