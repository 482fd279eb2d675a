package kafka

import (
	"cmp"
	"context"
	"net"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"

	"seikan/engine/foundation/cloud/amazon"
)

const iamMechanism = "AWS_MSK_IAM"

// iam returns the login of Amazon MSK, with the options of its IAMLoginModule.
func (c *connection) iam(module loginModule) (_ sasl.Mechanism, err error) {
	o := module.options
	login := amazon.Login{Profile: o["awsprofilename"], Role: o["awsrolearn"], ExternalID: o["awsroleexternalid"], Region: o["awsstsregion"],
		Access: o["awsroleaccesskeyid"], Secret: o["awsrolesecretaccesskey"], Token: o["awsrolesessiontoken"]}
	for _, server := range c.servers {
		if host, _, err := net.SplitHostPort(server); err == nil {
			login.Region = cmp.Or(login.Region, amazon.RegionOf(host))
		}
	}
	if c.aws, err = amazon.New(login); err != nil {
		return nil, c.config.problem("sasl.jaas.config", "", "%v", err)
	}
	return iamLogin{c.aws, c.encrypted}, nil
}

// iamLogin asks for credentials at each login. The policy sees every broker, because a cluster may advertise any address.
type iamLogin struct {
	identity  *amazon.Identity
	encrypted bool
}

func (iamLogin) Name() string { return iamMechanism }

func (l iamLogin) Authenticate(ctx context.Context, broker string) (sasl.Session, []byte, error) {
	endpoint := broker
	if !l.encrypted {
		endpoint = "http://" + broker // the policy's form of an unencrypted endpoint
	}
	keys, err := l.identity.Credentials(ctx, endpoint)
	if err != nil {
		return nil, nil, err
	}
	auth := aws.Auth{AccessKey: keys.AccessKeyID, SecretKey: keys.SecretAccessKey, SessionToken: keys.SessionToken, UserAgent: "seikan"}
	return auth.AsManagedStreamingIAMMechanism().Authenticate(ctx, broker)
}

// iamPermissions returns the actions that an IAM policy must allow.
func (a action) iamPermissions() string {
	switch {
	case a.resource == "group":
		return "kafka-cluster:DescribeGroup, kafka-cluster:AlterGroup"
	case a.resource == "transactional-id":
		return "kafka-cluster:DescribeTransactionalId, kafka-cluster:AlterTransactionalId"
	case a.resource == "cluster":
		return "kafka-cluster:Connect, kafka-cluster:DescribeCluster"
	case a.operation == "Create":
		return "kafka-cluster:CreateTopic"
	case a.operation == "Write":
		return "kafka-cluster:DescribeTopic, kafka-cluster:WriteData, kafka-cluster:WriteDataIdempotently"
	}
	return "kafka-cluster:DescribeTopic, kafka-cluster:ReadData"
}
