package gcs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"cloud.google.com/go/compute/metadata"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"

	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/lazyregexp"
	"seikan/storage/bearer"
	"seikan/storage/transfer"
)

// login authorizes requests by an HMAC key, a fixed token, or tokens.
type login struct {
	name           string
	remedy         string // if the login is refused
	access, secret string
	token          string
	tokens         *bearer.Source
}

// storageHost matches the global, the regional and the private endpoints.
var storageHost = lazyregexp.New(`^storage(\.[a-z0-9-]+\.rep|-[a-z0-9]+\.p)?\.googleapis\.com$`)

// loginOf chooses the login, within the node's policy if it is the machine's. A credential file can name other files, URLs and
// programs, so a job may only use one that the administrator has listed.
func loginOf(c Config) (login, error) {
	if c.token != "" {
		return login{name: "Google access token", token: c.token, remedy: "renew " + KeyToken}, nil
	}
	if c.access != "" {
		return hmacLogin(c.access, c.secret, KeyAccess+", "+KeySecret), nil
	}
	if policy := cloud.Current(); !c.OfAdmin {
		if err := cmp.Or(policy.CheckFile(c.KeyFile), policy.CheckEndpoint(c.Endpoint, storageHost.MatchString)); err != nil {
			return login{}, err
		}
	}
	if access := os.Getenv("GS_ACCESS_KEY_ID"); access != "" && c.KeyFile == "" {
		return hmacLogin(access, os.Getenv("GS_SECRET_ACCESS_KEY"), "GS_ACCESS_KEY_ID, GS_SECRET_ACCESS_KEY"), nil
	}
	if file := credentialFile(cmp.Or(c.KeyFile, defaultFile())); file != "" {
		return login{name: "Google account", tokens: bearer.For(file, file.login), remedy: "check the credentials in " + string(file)}, nil
	}
	return login{name: machineAccount, tokens: bearer.For(metadataHost(os.Getenv("GCE_METADATA_HOST")), askMetadata),
		remedy: fmt.Sprintf("attach one, or set GOOGLE_APPLICATION_CREDENTIALS, %s or %s", KeyFile, KeyAccess)}, nil
}

func hmacLogin(access, secret, settings string) login {
	return login{name: "Google HMAC key " + access, access: access, secret: secret, remedy: "check " + settings + " and this machine's clock"}
}

// identity is the login's name for users.
func (l login) identity() string { return l.tokens.Describe(l.name) }

// authorize signs a complete request.
func (l login) authorize(r *http.Request) (err error) {
	switch {
	case l.tokens != nil:
		err = l.tokens.Authorize(r)
	case l.token != "":
		r.Header.Set("Authorization", "Bearer "+l.token)
	default:
		sign(r, l.access, l.secret)
	}
	cloud.Report(r.Context(), l.identity())
	return err
}

// defaultFile returns the file with the application default credentials, or "".
func defaultFile() string {
	if path := os.Getenv("GOOGLE_APPLICATION_CREDENTIALS"); path != "" {
		return path
	}
	dir := os.Getenv("CLOUDSDK_CONFIG")
	if home, err := os.UserHomeDir(); dir == "" && err == nil {
		dir = filepath.Join(home, ".config", "gcloud")
	}
	path := filepath.Join(dir, "application_default_credentials.json")
	if _, err := os.Stat(path); dir == "" || err != nil {
		return ""
	}
	return path
}

// credentialFile is the path of Google's credentials in JSON.
type credentialFile string

type fileFacts struct {
	Type   google.CredentialsType `json:"type"`
	Email  string                 `json:"client_email"`
	Source struct{ File string }  `json:"credential_source"`
}

func (f credentialFile) read() (content []byte, facts fileFacts, err error) {
	content, err = os.ReadFile(string(f))
	if err == nil && json.Unmarshal(content, &facts) != nil { // that error would quote the content
		err = errors.New("the file does not have credentials in JSON")
	}
	return content, facts, err
}

// SubjectTokenFiles returns the files from which some credential files, and the default one, take a token for identity federation.
func SubjectTokenFiles(credentialFiles ...string) (paths []string) {
	for _, path := range append([]string{defaultFile()}, credentialFiles...) {
		if _, facts, err := credentialFile(path).read(); err == nil && facts.Source.File != "" {
			paths = append(paths, facts.Source.File)
		}
	}
	return paths
}

// login reads the file each time, so that a rotated key takes effect.
func (f credentialFile) login(ctx context.Context) (bearer.Token, error) {
	content, facts, err := f.read()
	if err != nil {
		return bearer.Token{}, err
	}
	scope := "https://www.googleapis.com/auth/cloud-platform" // federation and impersonation need it
	if facts.Type == google.ServiceAccount {
		scope = "https://www.googleapis.com/auth/devstorage.full_control"
	}
	var network bearer.Transport
	ctx = context.WithValue(ctx, oauth2.HTTPClient, network.Client())
	found, err := google.CredentialsFromJSONWithType(ctx, content, facts.Type, scope)
	if err != nil {
		return bearer.Token{}, err
	}
	subject := cmp.Or(facts.Email, "of "+string(f))
	token, err := found.TokenSource.Token()
	if err != nil {
		return bearer.Token{}, fmt.Errorf("account %s: %w", subject, network.Explain(err))
	}
	return bearer.Token{Value: token.AccessToken, Expires: token.Expiry, Identity: "Google account " + subject}, nil
}

const machineAccount = "Google service account of the machine"

// metadataHost is the key of the machine's tokens. The library reads the variable itself.
type metadataHost string

// askMetadata logs in on Compute Engine, GKE and Cloud Run. google.ComputeTokenSource would take neither a transport nor a deadline.
func askMetadata(ctx context.Context) (bearer.Token, error) {
	network := bearer.Transport{Metadata: true}
	client := metadata.NewClient(network.Client())
	email, err := client.EmailWithContext(ctx, "default")
	if err != nil {
		return bearer.Token{}, network.Explain(err)
	}
	body, err := client.GetWithContext(ctx, "instance/service-accounts/default/token")
	if err != nil {
		return bearer.Token{}, network.Explain(err)
	}
	var token oauth2.Token
	if json.Unmarshal([]byte(body), &token) != nil || token.AccessToken == "" {
		return bearer.Token{}, errors.New("the response has no access token")
	}
	return bearer.Token{Value: token.AccessToken, Expires: time.Now().Add(time.Duration(token.ExpiresIn) * time.Second),
		Identity: machineAccount + " (" + transfer.Summarize(email) + ")"}, nil
}
