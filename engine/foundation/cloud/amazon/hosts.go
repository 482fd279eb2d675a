package amazon

import (
	"cmp"
	"net/url"
	"os"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

var regionName = lazyregexp.New(`^[a-z]+(-[a-z]+)+-[0-9]+$`)

// IsRegion reports whether a text has the form of a region, such as eu-central-1.
func IsRegion(text string) bool { return regionName.MatchString(text) }

// labelsOf returns the labels before Amazon's domain, and none for a host in another domain.
func labelsOf(host string) []string {
	for _, domain := range []string{".amazonaws.com", ".amazonaws.com.cn", ".amazonaws.eu", ".api.aws"} {
		if rest, ok := strings.CutSuffix(strings.ToLower(host), domain); ok {
			return strings.Split(rest, ".")
		}
	}
	return nil
}

// isService reports whether Amazon itself answers at a host. Its domains also have the machines, load balancers and gateways of customers.
func isService(host string) bool {
	for _, label := range slices.Backward(labelsOf(host)) {
		if IsRegion(label) || label == "vpce" || label == "dualstack" {
			continue
		}
		service, _, _ := strings.Cut(label, "-") // as in s3-fips and kafka-serverless
		return slices.Contains([]string{"s3", "s3express", "s3tables", "glue", "kafka", "rds"}, service)
	}
	return false
}

// IsOwnEndpoint reports whether a URL is that of one of Amazon's services. "" stands for the default endpoint, which is.
func IsOwnEndpoint(endpoint string) bool {
	if endpoint == "" {
		return true
	}
	u, err := url.Parse(endpoint)
	return err == nil && isService(u.Hostname())
}

// RegionOf returns the region in one of Amazon's host names, or "".
func RegionOf(host string) string {
	for _, label := range slices.Backward(labelsOf(host)) {
		if IsRegion(label) {
			return label
		}
	}
	return ""
}

// DefaultRegion returns the region of the environment, or "".
func DefaultRegion() string { return cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")) }
