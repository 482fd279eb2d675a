package amazon

import (
	"cmp"
	"context"
	"os"

	"github.com/aws/aws-sdk-go-v2/config"

	"seikan/engine/foundation/cloud"
)

// Profile has the settings of a profile other than its credentials.
type Profile struct{ Name, Region, S3Endpoint string }

// UsedProfile returns the profile from which a login takes its credentials, or the zero Profile. It reads files, and sends no request.
func (l Login) UsedProfile(ctx context.Context) Profile {
	policy := cloud.Current()
	l.Sources = l.sources(policy)
	allowed := l.OfAdmin || l.check(policy) == nil
	if !allowed || !l.startsWithProfile() {
		return Profile{}
	}
	p, err := config.LoadSharedConfigProfile(ctx, l.profile(), func(o *config.LoadSharedConfigOptions) {
		o.ConfigFiles = []string{cmp.Or(os.Getenv("AWS_CONFIG_FILE"), config.DefaultSharedConfigFilename())}
		o.CredentialsFiles = []string{cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), config.DefaultSharedCredentialsFilename())}
	})
	hasLogin := cmp.Or(p.Credentials.AccessKeyID, p.RoleARN, p.CredentialProcess, p.SSOAccountID, p.LoginSession) != ""
	if err != nil || !hasLogin { // the login reports an invalid profile
		return Profile{}
	}
	return Profile{Name: l.profile(), Region: p.Region, S3Endpoint: cmp.Or(p.Services.ServiceValues["s3"]["endpoint_url"], p.BaseEndpoint)}
}

// startsWithProfile reports whether no other source can have credentials before the profile is asked.
func (l Login) startsWithProfile() bool {
	inEnvironment := environment().Value.HasKeys()
	for _, source := range l.Sources {
		if source == fromSDK {
			return !inEnvironment && os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") == ""
		}
		if source != FromEnvironment || inEnvironment {
			return source == FromProfile
		}
	}
	return false
}
