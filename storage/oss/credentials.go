package oss

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss/credentials"

	"seikan/engine/foundation/retry"
	"seikan/storage/transfer"
)

// roleTimeout limits each of the SDK's three requests for the machine's role, so that a login fails quickly outside the cloud.
const roleTimeout = time.Second

var errNoCredentials = retry.Permanent(errors.New("no credentials found"))

func credentialsOf(c Config) credentials.CredentialsProvider {
	if c.Access != "" {
		return credentials.NewStaticCredentialsProvider(c.Access, c.Secret, c.Token)
	}
	environment := credentials.NewEnvironmentVariableCredentialsProvider()
	role := credentials.NewEcsRoleCredentialsProvider(func(o *credentials.EcsRoleCredentialsProviderOptions) { o.Timeout = roleTimeout })
	var hasRole atomic.Bool
	return credentials.CredentialsProviderFunc(func(ctx context.Context) (credentials.Credentials, error) {
		found, err := environment.GetCredentials(ctx)
		if err == nil && found.HasKeys() {
			return found, nil
		}
		if strings.EqualFold(os.Getenv("ALIBABA_CLOUD_ECS_METADATA_DISABLED"), "true") { // this SDK ignores Alibaba's variable
			return found, errNoCredentials
		}
		found, err = role.GetCredentials(ctx)
		switch {
		case err == nil:
			hasRole.Store(true)
			return found, nil
		case hasRole.Load():
			return found, transfer.Transient(err)
		}
		return found, fmt.Errorf("%w: %v", errNoCredentials, err) // the SDK would retry the cause
	})
}
