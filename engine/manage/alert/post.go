package alert

import (
	"context"
	"fmt"
	"net/http"

	"seikan/engine/plugin/endpoint"
)

// noRedirects follows no redirect that drops the body, after which the message would count as delivered.
var noRedirects = endpoint.NewClient(nil, requestTimeout, requestTimeout)

// post sends JSON and returns the body of the response. Errors name only the host.
func post(ctx context.Context, client *http.Client, to string, body []byte, header http.Header) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := endpoint.Request{Method: http.MethodPost, URL: to, Header: header, Body: body}.Send(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("send the alert to %w", err)
	}
	return response.Body, nil
}
