package api

import "seikan/engine/transform/expr"

// Function is a function of the Sql transform.
type Function struct {
	Name  string `json:"name"`
	Usage string `json:"usage"` // such as LPAD(s, n[, pad])
	Doc   string `json:"doc"`
}

// functions implements ListFunctions.
func (a *API) functions(c *Call) error {
	out := []Function{}
	for _, f := range expr.Functions() {
		for _, name := range append([]string{f.Name}, f.Aliases...) {
			doc := f.Doc
			if f.Example != "" {
				doc += " Example: " + f.Example + " is " + f.Value + "."
			}
			out = append(out, Function{Name: name, Usage: f.Usage, Doc: doc})
		}
	}
	return c.answer(out)
}
