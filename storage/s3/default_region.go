package s3

import (
	"cmp"
	"context"

	"seikan/engine/foundation/cloud/amazon"
)

// region is the configured region, that of Amazon's host name, or the default.
func region(c Config) string {
	if c.Region != "" {
		return c.Region
	}
	if m := amazonHost.FindStringSubmatch(c.Endpoint); m != nil {
		return m[1]
	}
	return cmp.Or(amazon.DefaultRegion(), profileRegion(c), "us-east-1")
}

// profileRegion returns the region of the profile that has the credentials, or "". It does not count for a given endpoint, which may
// accept only us-east-1 without redirecting.
func profileRegion(c Config) string {
	if c.Endpoint != "" || c.Identity != nil {
		return ""
	}
	login := amazon.Login{Access: c.Access, Sources: c.Providers, Profile: c.Profile, OfAdmin: c.OfAdmin}
	if name := login.UsedProfile(context.Background()).Region; amazon.IsRegion(name) {
		return name
	}
	return ""
}
