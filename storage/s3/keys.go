// Package s3 stores objects in a bucket of Amazon S3 or a compatible store.
package s3

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/storage"
	"seikan/storage/transfer"
)

// Keys that messages mention.
const (
	keyBucket    = "s3.bucket"
	keyAccess    = "fs.s3a.access.key"
	keySecret    = "fs.s3a.secret.key"
	keyToken     = "fs.s3a.session.token"
	keyEndpoint  = "fs.s3a.endpoint"
	keyRegion    = "fs.s3a.endpoint.region"
	keyPathStyle = "fs.s3a.path.style.access"
	keyProvider  = "fs.s3a.aws.credentials.provider"
	keyProfile   = "fs.s3a.auth.profile.name"
	keyRole      = "fs.s3a.assumed.role.arn"
	keyExternal  = "fs.s3a.assumed.role.external.id"
	keyRoleLogin = "fs.s3a.assumed.role.credentials.provider"
	keySSL       = "fs.s3a.connection.ssl.enabled"
	keyPartSize  = "fs.s3a.multipart.size"
	keyEncrypt   = "fs.s3a.encryption.algorithm"
	keyKMS       = "fs.s3a.encryption.key"
)

// Keys are the configuration keys of this storage, with the names of Hadoop's S3A.
var Keys = []storage.Key{
	{Name: keyBucket, Doc: "The bucket, as a name or as `s3a://name`. `namespace` is a directory in it.", Required: true, Example: "s3a://my-bucket"},
	{Name: keyAccess, Doc: "The access key ID. Default: credentials from the environment, the container or the machine's role.", Aliases: []string{"fs.s3n.awsAccessKeyId", "fs.s3n.access.key"}},
	{Name: keySecret, Doc: "The secret of the access key.", Sensitive: true, Aliases: []string{"fs.s3n.awsSecretAccessKey", "fs.s3n.secret.key"}},
	{Name: keyToken, Doc: "The session token of temporary keys.", Sensitive: true},
	{Name: keyEndpoint, Doc: "Host or address of the store. Default: Amazon's endpoint for the region.", Example: "http://minio.example.com:9000", Aliases: []string{"fs.s3n.endpoint"}},
	{Name: keyRegion, Doc: "The region. Default: the one in the endpoint's name, then `AWS_REGION`, then us-east-1. " +
		"Without an endpoint, that of the profile comes before us-east-1."},
	{Name: keyPathStyle, Doc: "Put the bucket in the path, as most stores except Amazon's need it. Default: true if the endpoint is an IP address or `localhost`."},
	{Name: keyProvider, Doc: "Class names of Hadoop or AWS, tried in order: the Simple, Temporary, EnvironmentVariable, " +
		"Instance profile (IAM), Container, Profile, WebIdentityToken and Anonymous providers. Or `AssumedRoleCredentialProvider` alone."},
	{Name: keyProfile, Doc: "The profile of `ProfileCredentialsProvider`. Default: `AWS_PROFILE`, then `default`."},
	{Name: keyRole, Doc: "The role of `AssumedRoleCredentialProvider`."},
	{Name: keyExternal, Doc: "The external ID that the role requires."},
	{Name: keyRoleLogin, Doc: "The providers whose credentials assume the role. Default: the keys, or the machine's credentials."},
	{Name: keySSL, Doc: "Use HTTPS for an endpoint without a scheme.", Default: "true"},
	{Name: keyPartSize, Doc: "Part size of large objects, 5M to 1G. An object has at most 10000 parts.", Default: "5M"},
	{Name: keyEncrypt, Doc: "Server-side encryption: `AES256` or `SSE-KMS`.", Aliases: []string{"fs.s3a.server-side-encryption-algorithm"}},
	{Name: keyKMS, Doc: "The KMS key for `SSE-KMS`. Default: the account's.", Aliases: []string{"fs.s3a.server-side-encryption.key"}},
}

// Config configures Open.
type Config struct {
	dialect Dialect // nil for S3

	Bucket, Prefix        string // Prefix has no slash at its start or end
	Endpoint, Region      string // Endpoint is a URL, or empty for Amazon's
	PathStyle             bool
	Access, Secret, Token string
	Providers             []string // see amazon.Login.Sources, or sourceAnonymous
	PartSize              int
	Encryption, KMSKey    string

	Profile, Role, ExternalID string
	OfAdmin                   bool             // see amazon.Login
	Identity                  *amazon.Identity // if not nil, it replaces the keys and the providers
}

// The sources of credentials.
const (
	sourceStatic      = amazon.FromKeys
	sourceEnvironment = amazon.FromEnvironment
	sourceContainer   = amazon.FromContainer
	sourceInstance    = amazon.FromInstance
	sourceAnonymous   = "anonymous"
)

// providers maps the last part of a class name to a source.
var providers = map[string]string{
	"SimpleAWSCredentialsProvider": sourceStatic, "BasicAWSCredentialsProvider": sourceStatic, "TemporaryAWSCredentialsProvider": sourceStatic,
	"StaticCredentialsProvider": sourceStatic, "EnvironmentVariableCredentialsProvider": sourceEnvironment,
	"InstanceProfileCredentialsProvider": sourceInstance, "IAMInstanceCredentialsProvider": sourceInstance,
	"ContainerCredentialsProvider": sourceContainer, "EC2ContainerCredentialsProviderWrapper": sourceContainer,
	"AnonymousAWSCredentialsProvider": sourceAnonymous, "AnonymousCredentialsProvider": sourceAnonymous,
	"ProfileCredentialsProvider": amazon.FromProfile, "ProfileAWSCredentialsProvider": amazon.FromProfile,
	"WebIdentityTokenCredentialsProvider": amazon.FromWebIdentity, "WebIdentityTokenFileCredentialsProvider": amazon.FromWebIdentity,
	"DefaultAWSCredentialsProviderChain": "", "DefaultCredentialsProvider": "",
}

// Parse reads the keys; prefix is the folder in the bucket. Hadoop's keys for a single bucket,
// fs.s3a.bucket.NAME.x, take precedence over fs.s3a.x.
func Parse(given map[string]string, prefix string) (Config, *storage.Values) {
	name := storage.ReadKeys(Keys[:1], given).String(keyBucket)
	bucket, ok := bucketName(name)
	own := "fs.s3a.bucket." + bucket + "."
	merged := map[string]string{}
	maps.Copy(merged, given)
	for k, v := range given {
		if rest, found := strings.CutPrefix(k, own); found && bucket != "" {
			merged["fs.s3a."+rest] = v
		}
	}
	v := storage.ReadKeys(Keys, merged)
	for k := range given {
		if rest, found := strings.CutPrefix(k, own); found && v.Known("fs.s3a."+rest) {
			v.MarkKnown(k)
		}
	}
	if !ok && name != "" {
		v.Fail(keyBucket, "%q is not a bucket; expected for example s3a://my-bucket", name)
	}
	c := Config{Bucket: bucket, Prefix: strings.Trim(prefix, "/"), Region: v.String(keyRegion), Access: v.String(keyAccess), Secret: v.String(keySecret), Token: v.String(keyToken),
		PartSize: int(v.Size(keyPartSize, 5<<20, 1<<30)), KMSKey: v.String(keyKMS)}
	if (c.Access == "") != (c.Secret == "") {
		v.Fail(keyAccess, "set both this key and %s, or neither", keySecret)
	}
	c.Endpoint = v.Endpoint(keyEndpoint, keySSL)
	c.PathStyle = v.Bool(keyPathStyle)
	if v.String(keyPathStyle) == "" {
		c.PathStyle = transfer.IsAddress(c.Endpoint)
	}
	switch v.OneOf(keyEncrypt, "aes256", "sse-s3", "sse-kms") {
	case "aes256", "sse-s3":
		c.Encryption = "AES256"
	case "sse-kms":
		c.Encryption = "aws:kms"
	}
	c.readProviders(v)
	return c, v
}

func bucketName(s string) (string, bool) {
	if scheme, rest, ok := strings.Cut(s, "://"); ok {
		if !slices.Contains([]string{"s3a", "s3n", "s3"}, strings.ToLower(scheme)) {
			return "", false
		}
		s = rest
	}
	s, _, _ = strings.Cut(s, "/")
	return s, s != "" && !strings.ContainsAny(s, " \t\\?#@")
}

// readProviders reads a profile or a role only together with its provider, as Hadoop does.
func (c *Config) readProviders(v *storage.Values) {
	key := keyProvider
	if class := v.String(key); strings.HasSuffix(class, "AssumedRoleCredentialProvider") && !strings.Contains(class, ",") {
		key = keyRoleLogin
		c.Role, c.ExternalID = v.String(keyRole), v.String(keyExternal)
		if c.Role == "" {
			v.Fail(keyRole, "%s requires %s", class, keyRole)
		}
	}
	c.Providers = sources(v, key)
	if slices.Contains(c.Providers, amazon.FromProfile) {
		c.Profile = v.String(keyProfile)
	}
}

// Ignores reports whether a key has no effect because its provider is not chosen.
func (c Config) Ignores(key string) bool {
	return (key == keyRole && c.Role == "") || (key == keyProfile && c.Profile == "")
}

// sources reads a list of providers. It returns nil for the default chain.
func sources(v *storage.Values, key string) []string {
	var out []string
	for class := range strings.SplitSeq(v.String(key), ",") {
		class = strings.TrimSpace(class)
		if class == "" {
			continue
		}
		source, known := providers[class[strings.LastIndexByte(class, '.')+1:]]
		switch {
		case !known:
			v.Fail(key, "%q is not supported; use the Simple, Temporary, EnvironmentVariable, IAMInstance, Container, "+
				"Profile, WebIdentityToken, Anonymous and Default providers, or AssumedRoleCredentialProvider alone", class)
		case source == sourceStatic && v.String(keyAccess) == "":
			if !strings.Contains(v.String(key), ",") {
				v.Fail(keyAccess, "%s requires this key and %s", class, keySecret)
			}
		case source != "":
			out = append(out, source)
		}
	}
	if len(out) > 0 {
		return out
	}
	if v.String(keyAccess) != "" {
		return []string{sourceStatic}
	}
	return nil
}
