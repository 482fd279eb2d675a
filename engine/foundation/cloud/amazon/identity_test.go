package amazon

import (
	"context"
	"crypto/sha1"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/cloud/amazon/amazontest"
	"seikan/engine/foundation/retry"
)

// These endpoints are only judged, and never contacted.
const ofAmazon, ofOthers = "https://s3.us-east-1.amazonaws.com", "https://store.test"

// machine is an instance with profiles, and with the token of a web identity in the returned file.
func machine(t *testing.T) (account *amazontest.Account, token string) {
	account = amazontest.NewAccount(t, time.Hour)
	home := t.TempDir()
	k := account.Issue("profile")
	for name, text := range map[string]string{
		"token": amazontest.WebToken,
		fmt.Sprintf(".aws/sso/cache/%x.json", sha1.Sum([]byte("https://sso.test"))): fmt.Sprintf(
			`{"accessToken": %q, "expiresAt": "2999-01-01T00:00:00Z"}`, amazontest.WebToken),
		"config": fmt.Sprintf(`[profile keys]
aws_access_key_id = %s
aws_secret_access_key = %s
aws_session_token = %s
[profile chained]
role_arn = r
credential_source = Ec2InstanceMetadata
[profile sso]
sso_start_url = https://sso.test
sso_region = us-east-1
sso_account_id = 1
sso_role_name = r
[profile empty]
region = us-east-1
[profile broken]
credential_process = echo %[2]s
`, k.Access, k.Secret, k.Token),
	} {
		path := filepath.Join(home, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	account.Enter(t, "HOME="+home, "AWS_CONFIG_FILE="+home+"/config", "AWS_ROLE_ARN=pod")
	return account, home + "/token"
}

func TestWhichIdentityIsUsed(t *testing.T) {
	account, token := machine(t)
	k := account.Issue("own")
	own := Login{Access: k.Access, Secret: k.Secret, Token: k.Token}
	ownRole := own
	ownRole.Role = "any"
	basic := cloud.Policy{OnNode: true, AWSBasicChain: true, AWSProfiles: []string{"keys"}, AWSRoles: []string{"r"}}
	sdk := cloud.Policy{OnNode: true}
	web := "AWS_WEB_IDENTITY_TOKEN_FILE=" + token
	container := "AWS_CONTAINER_CREDENTIALS_FULL_URI=" + account.URL + "/container"
	keys := "AWS_ACCESS_KEY_ID=" + k.Access + " AWS_SECRET_ACCESS_KEY=s "
	for name, c := range map[string]struct {
		policy      cloud.Policy
		env         string
		login       Login
		elsewhere   bool
		owner, says string // without an owner, says is a part of the error
	}{
		"instance":          {owner: "instance", says: nameOfInstance},
		"container":         {env: container, owner: "container", says: nameOfContainer},
		"environment":       {env: keys + web, owner: "own", says: nameOfEnvironment},
		"profile":           {env: "AWS_PROFILE=keys", owner: "profile", says: "the AWS profile keys"},
		"profile with role": {login: Login{Profile: "chained"}, owner: "r by instance", says: "the AWS profile chained"},
		"SSO":               {login: Login{Profile: "sso"}, owner: "sso", says: "the AWS profile sso"},
		"web identity":      {policy: sdk, env: web, owner: "pod by web", says: "the web identity for pod"},
		"named web identity": {env: keys + web, login: Login{Sources: []string{FromWebIdentity}},
			owner: "pod by web", says: "the web identity for pod"},
		"named instance": {env: keys + web, login: Login{Sources: []string{FromInstance}}, owner: "instance", says: nameOfInstance},

		"basic chain":           {policy: basic, env: web + " AWS_PROFILE=keys", owner: "instance", says: nameOfInstance},
		"basic container":       {policy: basic, env: web + " " + container, owner: "container", says: nameOfContainer},
		"basic chain and store": {policy: basic, login: Login{OfStore: true}, elsewhere: true, owner: "instance", says: nameOfInstance},
		"listed profile":        {policy: basic, login: Login{Profile: "keys"}, owner: "profile", says: "the AWS profile keys"},
		"listed role":           {policy: basic, login: Login{Role: "r"}, owner: "r by instance", says: "the AWS role r"},
		"own keys":              {policy: sdk, login: own, elsewhere: true, owner: "own", says: nameOfKeys},
		"own keys and role":     {policy: sdk, login: ownRole, elsewhere: true, owner: "any by own", says: "the AWS role any"},
		"storage of the node":   {policy: sdk, login: Login{OfAdmin: true}, elsewhere: true, owner: "instance", says: nameOfInstance},

		"unlisted profile":      {policy: basic, login: Login{Profile: "sso"}, says: "cloud.aws.profiles"},
		"unlisted default":      {policy: basic, login: Login{Sources: []string{FromProfile}}, says: "cloud.aws.profiles"},
		"unlisted role":         {policy: basic, login: Login{Role: "other"}, says: "cloud.aws.roles"},
		"unchosen web identity": {policy: basic, env: web, login: Login{Sources: []string{FromWebIdentity}}, says: "cloud.aws.chain"},
		"unlisted store":        {policy: sdk, login: Login{OfStore: true}, elsewhere: true, says: "cloud.endpoints"},
		"role for a store":      {policy: basic, login: Login{OfStore: true, Role: "r"}, elsewhere: true, says: "cloud.endpoints"},
		"unlisted service":      {policy: basic, elsewhere: true, says: "cloud.endpoints"},
		"forbidden role":        {login: Login{Role: "forbidden"}, says: nameOfInstance + " cannot assume the role forbidden"},
		"empty profile":         {login: Login{Profile: "empty"}, says: "profile empty: it has no credentials"},
		"broken process":        {login: Login{Profile: "broken"}, says: "credential_process has failed"},
		"lost token":            {env: web + ".missing", says: "the web identity for pod"},
		"failing container":     {policy: basic, env: container + "/missing", says: nameOfContainer},
		"nothing":               {policy: basic, env: "AWS_EC2_METADATA_DISABLED=true", says: "no credentials found"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Cleanup(cloud.Enforce(c.policy))
			for variable := range strings.FieldsSeq(c.env) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv(name, value)
			}
			ctx, used := cloud.WithIdentities(t.Context())
			var got aws.Credentials
			identity, err := New(c.login)
			if err == nil {
				got, err = identity.Credentials(ctx, map[bool]string{false: ofAmazon, true: ofOthers}[c.elsewhere])
			}
			if c.owner == "" {
				if !retry.IsPermanent(err) || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), amazontest.Marker) {
					t.Errorf("permanent: %v: %v", retry.IsPermanent(err), err)
				}
			} else if owner := account.Owner(got.AccessKeyID); owner != c.owner || !slices.Equal(used.Names(), []string{c.says}) {
				t.Errorf("the credentials of %q, reported as %q: %v", owner, used.Names(), err)
			}
		})
	}
}

func TestOnlyAnOutageOfAServiceIsTransient(t *testing.T) {
	const unreachable = 0
	for _, c := range []struct {
		login     Login
		variable  string
		status    int
		transient bool
	}{
		{Login{Sources: []string{FromEnvironment, FromContainer, FromInstance}}, "AWS_CONTAINER_CREDENTIALS_FULL_URI", 429, true},
		{Login{}, "AWS_CONTAINER_CREDENTIALS_FULL_URI", 502, true},
		{Login{}, "AWS_CONTAINER_CREDENTIALS_FULL_URI", 403, false},
		{Login{Role: "r"}, "AWS_ENDPOINT_URL_STS", 503, true},
		{Login{Role: "r"}, "AWS_ENDPOINT_URL_STS", unreachable, true},
		{Login{}, "AWS_EC2_METADATA_SERVICE_ENDPOINT", 429, true},
		{Login{Profile: "chained"}, "AWS_EC2_METADATA_SERVICE_ENDPOINT", unreachable, false},
	} {
		t.Run(fmt.Sprint(c.variable, c.status), func(t *testing.T) {
			machine(t)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if c.status == http.StatusBadGateway {
					w.Header().Set("Content-Type", "application/json") // without a body
				}
				w.WriteHeader(c.status)
			}))
			defer server.Close()
			if c.status == unreachable {
				server.Close()
			}
			t.Setenv(c.variable, server.URL)
			t.Setenv("AWS_MAX_ATTEMPTS", "1")
			identity, err := New(c.login)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := identity.Credentials(t.Context(), ofAmazon); err == nil || retry.IsPermanent(err) == c.transient {
				t.Errorf("permanent: %v: %v", retry.IsPermanent(err), err)
			}
		})
	}
}

func TestCredentialsAreRenewedAndOutlastAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var down atomic.Bool
		issued := 0
		issue := func(context.Context) (aws.Credentials, error) {
			if down.Load() {
				return aws.Credentials{}, errors.New("down")
			}
			issued++
			return aws.Credentials{AccessKeyID: fmt.Sprint(issued), SecretAccessKey: "s", CanExpire: true, Expires: time.Now().Add(time.Hour)}, nil
		}
		first, _ := issue(t.Context()) // it is not down
		identity := Vended(nil, "test", first, issue)
		for i, step := range []struct {
			after time.Duration
			down  bool
			want  string
		}{
			{50 * time.Minute, false, "1"}, {6 * time.Minute, false, "1"}, {0, false, "2"},
			{56 * time.Minute, true, "2"}, {time.Minute, true, "2"}, {3 * time.Minute, true, ""}, {quietPeriod, false, "3"},
		} {
			<-time.After(step.after)
			down.Store(step.down)
			got, err := identity.Credentials(t.Context(), ofOthers)
			if got.AccessKeyID != step.want || retry.IsPermanent(err) {
				t.Errorf("step %d: key %q: %v", i, got.AccessKeyID, err)
			}
			synctest.Wait()
		}
	})
}

func TestKeysVendedToTheNodeAreItsTokens(t *testing.T) {
	t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: true}))
	node, err := New(Login{})
	if err != nil {
		t.Fatal(err)
	}
	vended := Vended(node, "test", aws.Credentials{AccessKeyID: "a", SecretAccessKey: "s"}, nil)
	if _, err := vended.Credentials(t.Context(), ofOthers); !retry.IsPermanent(err) {
		t.Errorf("an unlisted endpoint: %v", err)
	}
}

func TestHostsOfCustomersAreNotServices(t *testing.T) {
	for host, want := range map[string]bool{
		"s3.amazonaws.com": true, "b.s3-us-west-2.amazonaws.com": true, "s3.dualstack.eu-west-1.amazonaws.com": true,
		"bucket.vpce-1a.s3.us-east-1.vpce.amazonaws.com": true, "glue.cn-north-1.amazonaws.com.cn": true,
		"db.c1.eu-west-1.rds.amazonaws.com": true, "b-1.x.c2.kafka-serverless.us-east-1.amazonaws.com": true,
		"ec2-1-2-3-4.us-west-2.compute.amazonaws.com": false, "s3-1.us-east-1.elb.amazonaws.com": false,
		"s3.execute-api.us-east-1.amazonaws.com": false, "vpce-1.vpce-svc-2.us-east-1.vpce.amazonaws.com": false,
		"s3.amazonaws.com.example.test": false,
	} {
		if isService(host) != want {
			t.Errorf("isService(%s) = %v", host, !want)
		}
	}
}
