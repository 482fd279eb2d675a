package hadoop

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/objects"
	"seikan/storage/azure"
	"seikan/storage/gcs"
)

const vendedSAS = "adls.sas-token"

// AccountSecrets are the option.Option.Secrets for Azure's settings, which end with the name of an account.
var AccountSecrets = []string{"account.key.", "client.secret.", "azure.sas.", "sas-token.", "connection-string."}

// IsCloudProperty reports whether a property of an Iceberg catalog or table is one that Open reads for Azure or Google.
func IsCloudProperty(name string) bool {
	return strings.HasPrefix(name, "adls.") || name == gcs.KeyToken || name == "gcs.service.host"
}

func (l Location) isAzure() bool { return slices.Contains(azure.Schemes, l.Scheme) }

// openCloud opens a location in Azure Blob Storage or Google Cloud Storage.
func (s Settings) openCloud(ctx context.Context, l Location) (file.System, error) {
	if l.isAzure() {
		keys := azureKeys(l.Authority, s.Site)
		config, values := azure.Parse(keys, "")
		config.Vended = keys[vendedSAS] != ""
		if err := errors.Join(values.Errors()...); err != nil {
			return nil, err
		}
		store, err := azure.Open(ctx, config)
		return objects.New(store, config.Endpoint+"/"+config.Container, strings.NewReplacer(), s.Guard), err
	}
	keys := maps.Clone(s.Site)
	keys[gcs.KeyBucket] = l.Authority
	config, values := gcs.Parse(keys, "")
	if err := errors.Join(values.Errors()...); err != nil {
		return nil, err
	}
	store, err := gcs.Open(ctx, config)
	return objects.New(store, config.Endpoint+"/"+config.Bucket, strings.NewReplacer(), s.Guard), err
}

// azureKeys returns the keys of the storage from its own, those of Hadoop's ABFS, and those of Iceberg's ADLSFileIO.
func azureKeys(authority string, site map[string]string) map[string]string {
	if account := site[azure.KeyAccount]; account != "" && !strings.Contains(authority, "@") {
		authority += "@" + account
	}
	keys := azure.Locate(authority)
	account := keys[azure.KeyAccount]
	keys[azure.KeySuffix] = cmp.Or(keys[azure.KeySuffix], site[azure.KeySuffix], "dfs.core.windows.net")
	setting := func(name string) string {
		return cmp.Or(site[name+"."+account+"."+keys[azure.KeySuffix]], site[name+"."+account], site[name])
	}
	keys[azure.KeyEndpoint] = cmp.Or(setting(azure.KeyEndpoint), setting("adls.connection-string"), keys[azure.KeyEndpoint])
	if vended := setting(vendedSAS); vended != "" {
		keys[azure.KeySAS], keys[vendedSAS] = vended, vended
		return keys
	}
	tenantURL, _, _ := strings.Cut(setting("fs.azure.account.oauth2.client.endpoint"), "/oauth2/")
	tenantAt := strings.LastIndexByte(tenantURL, '/') + 1
	for key, other := range map[string]string{
		azure.KeyAccountKey:   cmp.Or(site["adls.auth.shared-key.account.key"], setting("fs.azure.account.key")),
		azure.KeySAS:          setting("fs.azure.sas.fixed.token"),
		azure.KeyTenant:       cmp.Or(tenantURL[tenantAt:], setting("fs.azure.account.oauth2.msi.tenant")),
		azure.KeyAuthority:    tenantURL[:tenantAt],
		azure.KeyClient:       setting("fs.azure.account.oauth2.client.id"),
		azure.KeyClientSecret: setting("fs.azure.account.oauth2.client.secret"),
		azure.KeyIdentity:     "",
	} {
		keys[key] = cmp.Or(site[key], other)
	}
	return keys
}
