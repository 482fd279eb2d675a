//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
)

// openAPI is the part of an OpenAPI document that clients depend on. The tests of package node check that the answers
// match the document.
type openAPI struct {
	Paths map[string]map[string]struct {
		Parameters []struct {
			In, Name string
			Required bool
		}
		RequestBody apiBody
		Responses   map[string]apiBody
	}
	Components struct {
		Schemas   map[string]apiSchema
		Responses map[string]apiBody
	}
}

type apiBody struct {
	Content map[string]struct{ Schema apiSchema }
}

type apiSchema struct {
	Ref                         string `json:"$ref"`
	Type                        string
	Enum                        []any
	Required                    []string
	Properties                  map[string]apiSchema
	AnyOf                       []apiSchema
	Items, AdditionalProperties *apiSchema
}

// UnmarshalJSON also accepts the schemas true and false, which have no details.
func (s *apiSchema) UnmarshalJSON(text []byte) error {
	if string(text) == "true" || string(text) == "false" {
		return nil
	}
	type plain apiSchema
	return json.Unmarshal(text, (*plain)(s))
}

// addOpenAPI adds the operations of /api/v1 with their parameters and fields. What a request may omit has a second
// line, so that it cannot become required.
func addOpenAPI(found surface, document string) error {
	var api openAPI
	if err := json.Unmarshal([]byte(document), &api); err != nil {
		return fmt.Errorf("read the OpenAPI document: %w", err)
	}
	addBody := func(prefix string, body apiBody, request bool) {
		for media, content := range body.Content {
			found.add("%s %s", prefix, media)
			schemaWalk{found, api.Components.Schemas, request}.add(prefix+" $", content.Schema, nil)
		}
	}
	for route, methods := range api.Paths {
		for method, operation := range methods {
			name := fmt.Sprintf("api %s %s", strings.ToUpper(method), route)
			found.add("%s", name)
			for _, p := range operation.Parameters {
				found.add("%s %s %s", name, p.In, p.Name)
				if !p.Required {
					found.add("%s %s %s optional", name, p.In, p.Name)
				}
			}
			addBody(name+" request", operation.RequestBody, true)
			for status, response := range operation.Responses {
				found.add("%s %s", name, status)
				addBody(name+" "+status, response, false)
			}
		}
	}
	for name, response := range api.Components.Responses {
		addBody("api response "+name, response, false)
	}
	return nil
}

// schemaWalk adds fields by their path, because the names of schemas are not part of a request or an answer.
type schemaWalk struct {
	found   surface
	schemas map[string]apiSchema
	request bool
}

// add adds a schema at a path. enclosing has the references that lead to it, to end recursive types.
func (w schemaWalk) add(at string, s apiSchema, enclosing []string) {
	if s.Ref != "" {
		if !slices.Contains(enclosing, s.Ref) {
			w.add(at, w.schemas[path.Base(s.Ref)], append(slices.Clip(enclosing), s.Ref))
		}
		return
	}
	for _, alternative := range s.AnyOf {
		w.add(at, alternative, enclosing)
	}
	if len(s.AnyOf) == 0 && (s.Type != "null" || w.request) { // an answer may stop having nulls
		w.found.add("%s", strings.TrimSpace(at+" "+s.Type))
	}
	for _, value := range s.Enum {
		w.found.add("%s = %v", at, value)
	}
	for name, property := range s.Properties {
		w.add(at+"."+name, property, enclosing)
		if w.request && !slices.Contains(s.Required, name) {
			w.found.add("%s.%s optional", at, name)
		}
	}
	if s.Items != nil {
		w.add(at+"[]", *s.Items, enclosing)
	}
	if s.AdditionalProperties != nil {
		w.add(at+".*", *s.AdditionalProperties, enclosing)
	}
}
