package kafka

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/cloud/amazon/amazontest"
	"seikan/engine/plugin"
)

// Only MSK has the server's side of this mechanism, so the test verifies the client's message.
func TestEachIAMLoginIsSignedWithCurrentCredentials(t *testing.T) {
	account := amazontest.NewAccount(t, 0)
	account.Enter(t)
	t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: true, AWSRoles: []string{"reader"}, Endpoints: []string{"broker.test"}}))
	c, warnings, err := connectionWith(t, "source", `bootstrap.servers = "broker.test:9098"
		kafka.config { security.protocol = SASL_SSL, sasl.mechanism = AWS_MSK_IAM
		sasl.jaas.config = "software.amazon.msk.auth.iam.IAMLoginModule required awsRoleArn=reader;"
		sasl.client.callback.handler.class = software.amazon.msk.auth.iam.IAMClientCallbackHandler }`)
	if err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	login, err := c.mechanism(plugin.Job{})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		_, message, err := login.Authenticate(t.Context(), "broker.test:9098")
		var fields map[string]string
		if err != nil || json.Unmarshal(message, &fields) != nil {
			t.Fatalf("%s: %v", message, err)
		}
		query := url.Values{"Action": {fields["action"]}}
		for name := range strings.FieldsSeq("Algorithm Credential Date Expires SignedHeaders Security-Token Signature") {
			query.Set("X-Amz-"+name, fields["x-amz-"+strings.ToLower(name)])
		}
		if owner := account.Presigner("broker.test", query, "kafka-cluster"); owner != "reader by instance" {
			t.Errorf("signed by %q", owner)
		}
		account.Revoke()
	}
	_, _, err = login.Authenticate(t.Context(), "advertised.test:9098")
	permanently(t, c.failed(connecting, err), "advertised.test", "cloud.endpoints")
	permanently(t, c.failed(connecting, kerr.SaslAuthenticationFailed), "the AWS role reader", "kafka-cluster:Connect")
	permanently(t, c.failed(readTopic("t"), kerr.TopicAuthorizationFailed), "the AWS role reader", "kafka-cluster:ReadData")
}
