//go:build connectors

package iceberg_test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/blobs"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/iceberg/fileio"
)

func TestHiveCatalog(t *testing.T) {
	seeds.Variation(t) // it starts a metastore
	s := newSite(t)
	e := parts.Own(t, "hive", "HIVE_KERBEROS=1").Env
	s.Put(s.Dir+"/conf/hive-site.xml", "<configuration><property><name>hive.metastore.uris</name><value>"+e["HIVE_SASL_URI"]+"</value></property></configuration>")
	s.catalog = fmt.Sprintf("iceberg.catalog.config { type = hive }, iceberg.hadoop-conf-path = conf, kerberos_principal = %q, kerberos_keytab_path = %q, krb5_path = %q", e["HIVE_PRINCIPAL"], e["HIVE_KEYTAB"], e["HIVE_KRB5"])
	s.append("t", 1, 3, keyed)
	load := fmt.Sprintf("t = load_catalog(type='hive', uri=%q).load_table(T)\n", e["HIVE_METASTORE_URI"])
	s.python("t", load+`t.append(pa.Table.from_pylist([{"id": 4, "name": "4"}], t.schema().as_arrow()))`)
	job := s.Job("", s.Input("schema { fields { id = int, more = int } }", `{"id":1,"more":2}`),
		s.block("t", keyed+"iceberg.table.schema-evolution-enabled = true, write_mode = replace"))
	s.Must(cmp.Or(s.KilledAt("iceberg.locked", 1, "run", job), s.Run("run", job, "--restore", "last")))
	want := `{"id":1,"more":2}` + contract.Numbered(2, 4)
	s.Must(contract.Equal(s.python("t", load+`for r in "Java", "PyIceberg": read(r, t.metadata_location)`), want+want))
	s.Must(s.read("t", "", want))
	s.append("t", 9, 9, "schema_save_mode = RECREATE_SCHEMA")
	s.Must(s.read("t", "", contract.Numbered(9, 9)))
}

func TestHadoopCatalogOnEachStorage(t *testing.T) {
	t.Parallel()
	google := blobs.SharedGoogle(t)
	for part, c := range map[string]struct{ warehouse, settings string }{
		"hdfs": {"/user/$HDFS_USER/lake", `fs.defaultFS = "$HDFS_URL"`},
		"s3":   {"s3a://$S3_BUCKET/lake", `fs.s3a { endpoint = "$S3_ENDPOINT", access.key = "$S3_ACCESS_KEY", secret.key = "$S3_SECRET_KEY" }`},
		"oss":  {"oss://$OSS_BUCKET/lake", `fs.oss { endpoint = "$OSS_ENDPOINT", region = "$OSS_REGION", accessKeyId = "$OSS_ACCESS_KEY_ID", accessKeySecret = "$OSS_ACCESS_KEY_SECRET" }`},
		"azurite": {"abfss://$AZURITE_CONTAINER@$AZURITE_ACCOUNT.dfs.invalid/lake",
			`azure.endpoint = "$AZURITE_ENDPOINT", "fs.azure.account.key.$AZURITE_ACCOUNT.dfs.invalid" = "$AZURITE_KEY"`},
		"gcs": {"gs://" + google.Bucket + "/google-lake",
			fmt.Sprintf("gcs { endpoint = %q, key-file = %q }", google.URL, google.Tokens.KeyFile(t))},
		"swift": {"swift://$SWIFT_CONTAINER/lake", `swift { auth-url = "$SWIFT_AUTH_URL", user = "$SWIFT_USER", key = "$SWIFT_KEY" }`},
	} {
		t.Run(part, func(t *testing.T) {
			if part != "s3" {
				seeds.Variation(t)
			}
			s := newSite(t)
			variable := func(name string) string { return parts.Env(t, part, name)[name] }
			expand := func(text string) string { return os.Expand(text, variable) }
			s.useHadoop(expand(c.warehouse)).catalog += expand(", hadoop.config { " + c.settings + " }")
			options := keyed + expireAll
			if part == "swift" {
				s.Fails("no atomic create-if-absent", s.Writes("", s.block("t", "")))
				options += "allow_unsafe_commits = true"
			}
			s.append("t", 0, 2, "schema_save_mode = RECREATE_SCHEMA\n"+options)
			s.append("t", 1, 2, recreated+options)
			for id := 2; id < 6; id++ {
				s.append("t", id, id+1, options)
			}
			want := contract.Numbered(1, 6)
			s.Must(s.read("t", "", want))
			switch part {
			case "gcs":
				google.IgnoresConditions.Store(true)
				s.Fails("no atomic create-if-absent", s.Writes("", s.block("unconditional", "")))
			case "hdfs":
				files := fileio.New(hadoop.Settings{Site: map[string]string{"fs.defaultFS": variable("HDFS_URL")}})
				if err := files.CreateIfAbsent(t.Context(), s.name("t")+"/metadata/v1.metadata.json", []byte("late")); !errors.Is(err, fs.ErrExist) {
					t.Errorf("creating an existing file: %v", err)
				}
				s.Must(contract.Equal(s.python("t", expand(`java("read", "$HDFS_URL" + T)`)), want))
			case "s3":
				s.Must(contract.Equal(s.python("t", expand(`keys = {"s3.endpoint": "$S3_ENDPOINT", "s3.access-key-id": "$S3_ACCESS_KEY", "s3.secret-access-key": "$S3_SECRET_KEY", "s3.region": "$S3_REGION"}
for row in StaticTable.from_metadata(T, keys).scan().to_arrow().to_pylist(): print(json.dumps(row))`)), want))
				s.catalog = strings.Replace(s.catalog, variable("S3_ENDPOINT"), proxy(t, variable("S3_ENDPOINT"), ignoreCondition).URL, 1)
				s.Fails("no atomic create-if-absent", s.Writes("", s.block("unconditional", "")))
			}
		})
	}
}

// ignoreCondition reports success for a conditional write.
func ignoreCondition(w http.ResponseWriter, r *http.Request) (forward bool) {
	forward = r.Header.Get("If-None-Match") == ""
	if !forward {
		w.Header().Set("ETag", `"1"`)
	}
	return forward
}

// proxy forwards the requests that a filter passes.
func proxy(t *testing.T, target string, filter func(http.ResponseWriter, *http.Request) bool) *httptest.Server {
	address, _ := url.Parse(target) // the part has printed it
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if filter(w, r) {
			httputil.NewSingleHostReverseProxy(address).ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return server
}

// The server has no login and no prefix, so a proxy adds them.
func TestRESTLogin(t *testing.T) {
	s := newSite(t)
	const secret = "Cl1ent-s3cret"
	front := proxy(t, s.url, func(w http.ResponseWriter, r *http.Request) (forward bool) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/v1/oauth/tokens" && r.FormValue("client_secret") == secret:
			fmt.Fprintf(w, `{"access_token":"t-%s","expires_in":1}`, secret)
		case r.Header.Get("Authorization") != "Bearer t-"+secret:
			http.Error(w, r.Header.Get("Authorization")+r.Form.Encode(), http.StatusUnauthorized)
		case r.URL.Path == "/v1/config":
			fmt.Fprintf(w, `{"overrides":{"prefix":%q}}`, r.FormValue("warehouse"))
		default:
			r.URL.Path, forward = strings.Replace(r.URL.Path, "/lake/", "/", 1), strings.HasPrefix(r.URL.Path, "/v1/lake/")
		}
		return forward
	})
	secure := httptest.NewTLSServer(front.Config.Handler)
	defer secure.Close()
	login := func(inside, outside string) {
		s.catalog = fmt.Sprintf("iceberg.catalog.config { type = rest, uri = %q, warehouse = lake, %s }, %s tls_verify_certificate = false", secure.URL, inside, outside)
	}
	login(`credential = "id:`+secret+`"`, "")
	s.append("t", 1, 2, "")
	login("", "token = t-"+secret+",")
	s.holds("t", contract.Numbered(1, 2), "Java")
	login(`credential = "id:wrong-`+secret+`"`, "")
	s.Fails("OAuth server answered 401", s.read("t", "", ""))
	login("token = wrong-"+secret, "")
	s.Fails("401 Unauthorized", s.read("t", "", ""))
	if strings.Contains(s.Output(), secret) {
		t.Errorf("the output has the secret:\n%s", s.Output())
	}
}
