package infer

import "seikan/engine/record"

// noteMasked adds an entry to MaskedTypes. Values that need a format count as strings.
func (d *declarer) noteMasked(path string, v *value, guess Type) {
	if d.MaskedTypes == nil {
		d.MaskedTypes = map[string]record.Type{}
	}
	switch {
	case d.AllText || !v.isScalar() || guess.Pattern+guess.Decimal+guess.Group+guess.Marker != "":
		d.MaskedTypes[path] = stringType
	case guess.decimal != nil:
		d.MaskedTypes[path] = *guess.decimal
	default:
		d.MaskedTypes[path] = guess.Type
	}
}
