package hadoop

import (
	"net/http"
	"strings"
	"testing"

	"seikan/appliance/testbed/blobs"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/storage/azure"
)

func TestSettingsOfAnAccountApplyOnlyToItAndAreSecret(t *testing.T) {
	settings := option.Option{Secrets: AccountSecrets}
	for name, key := range map[string]string{"fs.azure.account.key": azure.KeyAccountKey, "fs.azure.sas.fixed.token": azure.KeySAS,
		"adls.sas-token": azure.KeySAS, "fs.azure.account.oauth2.client.secret": azure.KeyClientSecret} {
		name += ".acct.dfs.test"
		site := map[string]string{name: "x"}
		if azureKeys("box@acct.dfs.test", site)[key] != "x" || azureKeys("box@other.dfs.test", site)[key] != "" || !settings.Secret(name) {
			t.Error(name)
		}
	}
	keys := azureKeys("box@acct.dfs.test",
		map[string]string{"fs.azure.account.oauth2.client.endpoint": "https://login.test/ten/oauth2/token"})
	if keys[azure.KeyTenant] != "ten" || keys[azure.KeyAuthority] != "https://login.test/" {
		t.Error(keys)
	}
}

func TestAnExpiredVendedTokenLetsTheJobRestart(t *testing.T) {
	for location, status := range map[string]int{"gs://bucket": http.StatusUnauthorized, "abfss://box@acct.dfs.test": http.StatusForbidden} {
		server := blobs.Serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		site := map[string]string{"gcs.service.host": server, "gcs.oauth2.token": "s3cret",
			"adls.connection-string.acct": server, "adls.sas-token.acct": "sig=s3cret"}
		sys, err := Settings{Site: site}.Open(t.Context(), ParseLocation(location))
		if err == nil {
			_, err = sys.Stat(t.Context(), "/a")
		}
		if err == nil || retry.IsPermanent(err) || !strings.Contains(err.Error(), "was refused") || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", location, err)
		}
	}
}
