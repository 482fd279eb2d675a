package azure

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"seikan/storage/bearer"
	"seikan/storage/transfer"
)

const (
	publicAuthority = "https://login.microsoftonline.com"
	scope           = "https://storage.azure.com/.default" // in all clouds
	managedName     = "Azure managed identity"
)

// noRetries leaves the retries to transfer.Retrier.
var noRetries = policy.RetryOptions{MaxRetries: -1}

// askEntra logs in with a client secret or, for a workload identity, with the token that Kubernetes keeps fresh in a file.
func (c credentials) askEntra(ctx context.Context) (bearer.Token, error) {
	network := &entraTransport{authority: strings.TrimSuffix(cmp.Or(c.authority, publicAuthority), "/"), tenant: c.tenant}
	options := azcore.ClientOptions{Transport: network, Retry: noRetries, Cloud: cloud.AzurePublic}
	credential, secret, err := c.entraCredential(options)
	if err != nil {
		return bearer.Token{}, err
	}
	token, err := credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{scope}})
	if err != nil {
		return bearer.Token{}, network.Explain(err, secret)
	}
	return bearer.Token{Value: token.Token, Expires: token.ExpiresOn}, nil
}

// entraCredential also returns the secret that errors must not quote.
func (c credentials) entraCredential(options azcore.ClientOptions) (azcore.TokenCredential, string, error) {
	if c.identity != Workload {
		credential, err := azidentity.NewClientSecretCredential(c.tenant, c.client, c.secret,
			&azidentity.ClientSecretCredentialOptions{ClientOptions: options, DisableInstanceDiscovery: true})
		return credential, c.secret, err
	}
	content, err := os.ReadFile(c.tokenFile)
	if err != nil {
		return nil, "", err
	}
	assertion := strings.TrimSpace(string(content))
	credential, err := azidentity.NewClientAssertionCredential(c.tenant, c.client,
		func(context.Context) (string, error) { return assertion, nil },
		&azidentity.ClientAssertionCredentialOptions{ClientOptions: options, DisableInstanceDiscovery: true})
	return credential, assertion, err
}

// askMetadata logs in with a managed identity. Azure's metadata service answers 404 and 410 while it is updated. Those of other
// clouds answer 404 for ever, so a first login waits only briefly for that status.
func (c credentials) askMetadata(ctx context.Context) (token bearer.Token, err error) {
	isNotFound := func(err error) bool { return transfer.StatusOf(err) == http.StatusNotFound }
	err = bearer.Briefly(isNotFound).Do(ctx, func() (err error) {
		token, err = c.managedToken(ctx)
		return err
	})
	switch {
	case transfer.StatusOf(err) == http.StatusGone:
		return token, transfer.Transient(err)
	case isNotFound(err):
		return token, fmt.Errorf("%w: %w", bearer.ErrNoMetadata, err)
	}
	return token, err
}

func (c credentials) managedToken(ctx context.Context) (bearer.Token, error) {
	network := &metadataTransport{Transport: bearer.Transport{Metadata: true}, services: c.services}
	options := azidentity.ManagedIdentityCredentialOptions{ClientOptions: azcore.ClientOptions{Transport: network, Retry: noRetries}}
	if c.client != "" {
		options.ID = azidentity.ClientID(c.client)
	}
	credential, err := azidentity.NewManagedIdentityCredential(&options)
	if err != nil {
		return bearer.Token{}, err
	}
	// Claims bypass the library's global cache, which would return a token that the store has refused.
	token, err := credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{scope}, Claims: "{}"})
	if err != nil {
		return bearer.Token{}, network.Explain(err, c.services.appSecret)
	}
	var granted struct {
		Client string `json:"client_id"`
	}
	_ = json.Unmarshal(network.Body, &granted) // the name is complete without the ID
	return bearer.Token{Value: token.Token, Expires: token.ExpiresOn, Identity: strings.TrimSpace(managedName + " " + granted.Client)}, nil
}

// machineLogin returns the login with the managed identity or, if the machine has none, as the user of az login. The first one that
// works stays, so that an outage never changes the identity.
func (c credentials) machineLogin() bearer.Login {
	usesCLI := false
	return func(ctx context.Context) (bearer.Token, error) {
		if usesCLI {
			return c.askCLI(ctx)
		}
		token, err := c.askMetadata(ctx)
		hasNoIdentity := errors.Is(err, bearer.ErrNoMetadata) || (err != nil && !transfer.IsTransient(err))
		if !c.mayUseCLI || !hasNoIdentity || !bearer.IsFirstLogin(ctx) {
			return token, err
		}
		if _, missing := exec.LookPath("az"); missing != nil {
			return token, err
		}
		token, cliErr := c.askCLI(ctx)
		if cliErr != nil {
			return token, fmt.Errorf("%w; %w", err, cliErr)
		}
		usesCLI = true
		return token, nil
	}
}

func (c credentials) askCLI(ctx context.Context) (bearer.Token, error) {
	credential, err := azidentity.NewAzureCLICredential(&azidentity.AzureCLICredentialOptions{TenantID: c.tenant})
	if err != nil {
		return bearer.Token{}, err
	}
	token, err := credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{scope}})
	if err != nil {
		return bearer.Token{}, fmt.Errorf("az account get-access-token: %w", new(bearer.Transport).Explain(err))
	}
	return bearer.Token{Value: token.Token, Expires: token.ExpiresOn, Identity: "Azure user of az login"}, nil
}
