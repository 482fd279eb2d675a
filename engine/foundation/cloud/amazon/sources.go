package amazon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/aws/aws-sdk-go-v2/aws"
	awsretry "github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/logging"
)

// The sources of a Login. Apart from the SDK's chain, they exist because jobs name single providers.
const (
	FromKeys        = "keys"
	FromEnvironment = "environment"
	FromContainer   = "container"
	FromInstance    = "instance"
	FromProfile     = "profile"
	FromWebIdentity = "web identity"
	fromSDK         = "SDK"
)

const (
	nameOfKeys        = "the configured access key"
	nameOfEnvironment = "the access key in AWS_ACCESS_KEY_ID"
	nameOfContainer   = "the AWS role of the container"
	nameOfInstance    = "the AWS role of the instance"
	sessionName       = "seikan"
)

var errNotSet = errors.New("not set")

// fetch returns the credentials of the first source that has some, or those of the role.
func (l Login) fetch(ctx context.Context) (grant, error) {
	var failures error
	inContainer := false
	for _, source := range l.Sources {
		if source == FromInstance && inContainer { // the host's role has other permissions
			continue
		}
		g, err := l.retrieve(ctx, source)
		if source == FromContainer {
			inContainer = containerURL() != ""
		}
		switch {
		case err == nil && l.Role != "":
			return l.assumeRole(ctx, g)
		case err == nil:
			return g, nil
		case failures == nil:
			failures = err
		default:
			failures = fmt.Errorf("%w; %w", failures, err)
		}
	}
	return grant{}, failures
}

func (l Login) retrieve(ctx context.Context, source string) (grant, error) {
	name, provider, err := l.provider(ctx, source)
	g := grant{name: name, ofJob: source == FromKeys, fixed: name == nameOfKeys || name == nameOfEnvironment}
	if err == nil {
		g.Credentials, err = provider.Retrieve(ctx)
	}
	switch {
	case errors.As(err, new(*processcreds.ProviderError)): // it quotes the output, with the keys
		return g, fmt.Errorf("%s: credential_process has failed or printed an invalid result; run it by hand", name)
	case errors.As(err, new(*credentials.StaticCredentialsEmptyError)), err == nil && !g.HasKeys():
		return g, fmt.Errorf("%s: %w", name, errNotSet)
	case err != nil:
		return g, fmt.Errorf("%s: %w", name, err)
	}
	return g, nil
}

// provider returns the name of a source even with an error.
func (l Login) provider(ctx context.Context, source string) (name string, _ aws.CredentialsProvider, _ error) {
	switch source {
	case FromKeys:
		return nameOfKeys, credentials.NewStaticCredentialsProvider(l.Access, l.Secret, l.Token), nil
	case FromEnvironment:
		return nameOfEnvironment, environment(), nil
	case FromContainer:
		provider, err := container()
		return nameOfContainer, provider, err
	case FromInstance:
		return nameOfInstance, ec2rolecreds.New(func(o *ec2rolecreds.Options) { o.Client = imds.New(imds.Options{}, retryOnce) }), nil
	case FromWebIdentity:
		provider, err := l.webIdentity(ctx)
		return nameOfWebIdentity(), provider, err
	case FromProfile:
		loaded, err := l.load(ctx, config.WithSharedConfigProfile(l.profile()))
		if err == nil && l.nameOf(loaded.Credentials) != l.nameOfProfile() { // the SDK has fallen back to the machine's role
			err = errors.New("it has no credentials")
		}
		return l.nameOfProfile(), loaded.Credentials, err
	}
	if keys := environment(); keys.Value.HasKeys() { // first in the SDK's chain too, which would fail at an invalid profile
		return nameOfEnvironment, keys, nil
	}
	loaded, err := l.load(ctx)
	if err != nil {
		return "the AWS configuration", nil, err
	}
	return l.nameOf(loaded.Credentials), loaded.Credentials, nil
}

// load reads the SDK's configuration. Its region and endpoints serve only to get credentials.
func (l Login) load(ctx context.Context, options ...func(*config.LoadOptions) error) (aws.Config, error) {
	region := "us-east-1"
	if IsRegion(l.Region) { // it becomes part of the host name that receives the machine's token
		region = l.Region
	}
	options = append(options, config.WithDefaultRegion(region), config.WithLogger(logging.Nop{}),
		config.WithAssumeRoleCredentialOptions(nameRoleSession), config.WithWebIdentityRoleCredentialOptions(nameWebSession))
	metadata := &struct{ *imds.Client }{} // the client needs the loaded configuration, which needs the client
	options = append(options, config.WithEC2RoleCredentialOptions(func(o *ec2rolecreds.Options) { o.Client = metadata }))
	loaded, err := config.LoadDefaultConfig(ctx, options...)
	metadata.Client = imds.NewFromConfig(loaded, retryOnce)
	return loaded, err
}

// retryOnce keeps the backoff within the five seconds of a request to the metadata service. Beyond them, a busy service would look
// like a silent one, which is a permanent failure.
func retryOnce(o *imds.Options) {
	o.Retryer = awsretry.AddWithMaxAttempts(awsretry.NewStandard(), 2)
}

// nameRoleSession replaces the SDK's random name, because MSK refuses a renewed login under another name.
func nameRoleSession(o *stscreds.AssumeRoleOptions) {
	o.RoleSessionName = cmp.Or(o.RoleSessionName, sessionName)
}

func nameWebSession(o *stscreds.WebIdentityRoleOptions) {
	o.RoleSessionName = cmp.Or(o.RoleSessionName, os.Getenv("AWS_ROLE_SESSION_NAME"), sessionName)
}

// nameOf names the source that the SDK's chain has chosen.
func (l Login) nameOf(provider aws.CredentialsProvider) string {
	if chosen, ok := provider.(aws.CredentialProviderSource); ok && len(chosen.ProviderSources()) > 0 {
		switch chosen.ProviderSources()[0] {
		case aws.CredentialSourceEnvVars:
			return nameOfEnvironment
		case aws.CredentialSourceEnvVarsSTSWebIDToken:
			return nameOfWebIdentity()
		}
	}
	switch {
	case aws.IsCredentialsProvider(provider, (*endpointcreds.Provider)(nil)):
		return nameOfContainer
	case aws.IsCredentialsProvider(provider, (*ec2rolecreds.Provider)(nil)):
		return nameOfInstance
	}
	return l.nameOfProfile()
}

func (l Login) profile() string {
	return cmp.Or(l.Profile, os.Getenv("AWS_PROFILE"), os.Getenv("AWS_DEFAULT_PROFILE"), "default")
}

func (l Login) nameOfProfile() string { return "the AWS profile " + l.profile() }

func nameOfWebIdentity() string {
	return "the web identity for " + cmp.Or(os.Getenv("AWS_ROLE_ARN"), "AWS_ROLE_ARN")
}

func environment() credentials.StaticCredentialsProvider {
	return credentials.NewStaticCredentialsProvider(
		os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY"), os.Getenv("AWS_SESSION_TOKEN"))
}

// containerURL returns "" unless the container has an identity.
func containerURL() string {
	if path := os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"); path != "" {
		return "http://169.254.170.2" + path
	}
	return os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI")
}

// container returns the credentials endpoint of ECS or EKS. The SDK offers it only as a part of its chain.
func container() (aws.CredentialsProvider, error) {
	url := containerURL()
	if url == "" {
		return nil, errNotSet
	}
	token := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN")
	if file := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); file != "" {
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		token = string(content)
	}
	return endpointcreds.New(url, func(o *endpointcreds.Options) { o.AuthorizationToken = token }), nil
}

func (l Login) webIdentity(ctx context.Context) (aws.CredentialsProvider, error) {
	file := os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE")
	if file == "" {
		return nil, fmt.Errorf("AWS_WEB_IDENTITY_TOKEN_FILE is %w", errNotSet)
	}
	loaded, err := l.load(ctx, config.WithCredentialsProvider(aws.AnonymousCredentials{}))
	if err != nil {
		return nil, err
	}
	token := stscreds.IdentityTokenFile(file)
	return stscreds.NewWebIdentityRoleProvider(sts.NewFromConfig(loaded), os.Getenv("AWS_ROLE_ARN"), token, nameWebSession), nil
}

func (l Login) assumeRole(ctx context.Context, base grant) (grant, error) {
	loaded, err := l.load(ctx, config.WithCredentialsProvider(credentials.StaticCredentialsProvider{Value: base.Credentials}))
	if err != nil {
		return grant{}, fmt.Errorf("the AWS configuration: %w", err)
	}
	assumed, err := stscreds.NewAssumeRoleProvider(sts.NewFromConfig(loaded), l.Role, func(o *stscreds.AssumeRoleOptions) {
		nameRoleSession(o)
		if l.ExternalID != "" {
			o.ExternalID = &l.ExternalID
		}
	}).Retrieve(ctx)
	if err != nil {
		return grant{}, fmt.Errorf("%s cannot assume the role %s, which needs sts:AssumeRole: %w", base.name, l.Role, err)
	}
	return grant{Credentials: assumed, name: "the AWS role " + l.Role, ofJob: base.ofJob}, nil
}
