package builtin

import (
	"net/http"
	"strings"
)

// orderSchema is schema 7 of the schema registry, which the topic orders has.
const orderSchema = `{"schema": "{\"type\": \"record\", \"name\": \"order\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}]}", "id": 7}`

// schemaRegistry answers requests to a schema registry. It accepts every new schema as number 1.
func schemaRegistry(method, path string) (status int, answer string) {
	switch {
	case method == http.MethodPost:
		return http.StatusOK, `{"id": 1}`
	case path == "subjects":
		return http.StatusOK, `["orders-value"]`
	case path == "schemas/ids/7", strings.HasPrefix(path, "subjects/orders-value/versions/"):
		return http.StatusOK, orderSchema
	}
	return http.StatusNotFound, `{"error_code": 40401, "message": "Subject not found."}`
}
