package kafka

import (
	"cmp"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"seikan/engine/plugin"
)

// mechanism returns how the client logs in. Without sasl.mechanism, the login module says it, if it can.
func (c *connection) mechanism(job plugin.Job) (sasl.Mechanism, error) {
	const key, jaas = "sasl.mechanism", "sasl.jaas.config"
	module, err := loginModuleOf(c.config.text(jaas))
	if err != nil {
		return nil, c.config.problem(jaas, "", "%v", err)
	}
	name := strings.ToUpper(c.config.text(key))
	if name == "" {
		name = map[string]string{"PlainLoginModule": "PLAIN", "OAuthBearerLoginModule": "OAUTHBEARER", "Krb5LoginModule": "GSSAPI",
			"IAMLoginModule": iamMechanism}[module.name]
	}
	switch name {
	case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512":
		user := module.options["username"]
		password := module.options["password"]
		if user == "" || password == "" {
			return nil, c.config.problem(jaas, "", `it needs username and password, as in org.apache.kafka.common.security.plain.PlainLoginModule required username="..." password="...";`)
		}
		c.user = user
		switch name {
		case "PLAIN":
			return plain.Auth{User: user, Pass: password}.AsMechanism(), nil
		case "SCRAM-SHA-256":
			return scram.Auth{User: user, Pass: password, IsToken: module.options["tokenauth"] == "true"}.AsSha256Mechanism(), nil
		}
		return scram.Auth{User: user, Pass: password, IsToken: module.options["tokenauth"] == "true"}.AsSha512Mechanism(), nil
	case "OAUTHBEARER":
		return c.tokens(job, module)
	case "GSSAPI":
		return c.kerberos(job, module)
	case iamMechanism:
		return c.iam(module)
	case "":
		return nil, c.config.problem(key, "", "it must be given: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI or OAUTHBEARER")
	}
	return nil, c.config.problem(key, "", "%s is not supported; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI, OAUTHBEARER, AWS_MSK_IAM, "+
		"or a certificate (security.protocol = SSL)", cmp.Or(name, "it"))
}
