//go:build connectors

package ftpfile

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/file/filetest"
)

func TestMain(m *testing.M) { contract.Main(m) }

// partner is a vsftpd with its own settings and the writable directory /in.
type partner struct {
	*contract.Shell
	root, options string
}

var threeRows = contract.Numbered(1, 3)

func newPartner(t *testing.T, settings string) partner {
	t.Parallel()
	e := parts.Own(t, "ftp", "FTP_CONFIG="+settings).Env
	_, number, _ := strings.Cut(e["FTP_ADDR"], ":")
	p := partner{contract.NewShell(t), e["FTP_ROOT"], fmt.Sprintf("host = localhost, port = %s, user = %s, password = %q", number, e["FTP_USER"], e["FTP_PASSWORD"])}
	p.Must(cmp.Or(os.Mkdir(p.root+"/in", 0o777), os.Chmod(p.root+"/in", 0o777)))
	return p
}

func (p partner) block(more string) string {
	return "FtpFile { file_format_type = json, path = /in, " + p.options + "\n" + more + "\n}"
}

func (p partner) roundTrip(rows, more string) {
	p.Must(p.Writes(rows, p.block(more)))
	p.Holds(p.root+"/in", rows)
	p.Must(p.Reads("", p.block(more+"\n"+contract.SimpleSchema), rows))
}

func TestServersThatRefuseCommands(t *testing.T) {
	t.Parallel()
	for _, settings := range []string{"pasv_enable=NO", "cmds_denied=SIZE,MDTM,FEAT,EPSV pasv_address=127.0.0.9", "cmds_denied=DELE,RMD"} {
		t.Run(settings[:14], func(t *testing.T) { newPartner(t, settings).roundTrip(threeRows, "") })
	}
}

func TestLargeFilesAreAppendedOrSentWhole(t *testing.T) {
	t.Parallel()
	content := make([]byte, 3*chunkSize+1<<20)
	for i := range content {
		content[i] = byte(i % 251)
	}
	for _, refused := range []string{"NOOP", "APPE"} {
		t.Run(refused, func(t *testing.T) {
			p := newPartner(t, "cmds_denied="+refused)
			name := p.File(".bin", string(content))
			p.Must(p.Run("run", p.Job("", "LocalFile { file_format_type = binary, path = "+name+" }", p.block("file_format_type = binary"))))
			if got, err := os.ReadFile(p.root + "/in/" + name); !bytes.Equal(got, content) {
				t.Errorf("the server has %d bytes, which differ from the %d written: %v", len(got), len(content), err)
			}
		})
	}
}

func TestMorePartitionsThanConnections(t *testing.T) {
	p := newPartner(t, "max_per_ip=2")
	rows := contract.Numbered(1, 20)
	p.Must(p.Writes(rows, p.block("have_partition = true, partition_by = [name], is_partition_field_write_in_file = true")))
	p.Holds(p.root+"/in/*", rows)
}

func TestAnAccountThatMayOnlyUpload(t *testing.T) {
	p := newPartner(t, "cmds_denied=DELE,RMD,MKD,RNFR,APPE")
	p.Fails("publish_mode = direct", p.Writes(threeRows, p.block("")))
	const direct = "publish_mode = direct, custom_filename = true, is_enable_transaction = false, file_name_expression = daily, batch_size = 1"
	p.roundTrip(threeRows, direct)
	p.Must(p.Writes(contract.Numbered(4, 6), p.block(direct)))
	p.Holds(p.root+"/in", contract.Numbered(1, 6))
	p.Fails("cannot replace existing files", p.Writes(threeRows, p.block(direct+", data_save_mode = DROP_DATA")))
	s := contract.NewShell(t)
	s.Must(s.Run("check", s.Job("", s.Input(contract.SimpleSchema, threeRows), p.block(direct))))
	s.Says("at-least-once")
}

func TestAFixedNameThatCannotBeCheckedWarns(t *testing.T) {
	p := newPartner(t, "cmds_denied=LIST,SIZE,MDTM")
	p.Must(p.Writes(threeRows, p.block("publish_mode = direct, file_name = daily")))
	p.Says("may be overwritten.*/in/daily")
}

func TestDropDataFailsIfTheAccountMayNotDelete(t *testing.T) {
	p := newPartner(t, "cmds_denied=DELE,RMD")
	p.Put(p.root+"/in/old.json", threeRows)
	p.Fails("error: job .*remove /in/old.json", p.Writes(contract.Numbered(4, 6), p.block("data_save_mode = DROP_DATA")))
	p.Holds(p.root+"/in", threeRows)
}

func TestALinkOfUnknownSizeIsNotSkipped(t *testing.T) {
	p := newPartner(t, "cmds_denied=SIZE,MDTM")
	p.Put(p.root+"/in/a.json", threeRows)
	p.Must(cmp.Or(os.Mkdir(p.root+"/hidden", 0o711), os.Symlink("../hidden/b.json", p.root+"/in/link.json")))
	p.Must(p.Reads("", p.block(contract.SimpleSchema), threeRows)) // the link dangles
	p.Put(p.root+"/hidden/b.json", threeRows)
	p.Fails("size of /in/link.json", p.Reads("", p.block(contract.SimpleSchema), threeRows))
}

func TestRandomAccessWhileASinkUsesTheServer(t *testing.T) {
	t.Parallel()
	content := contract.Numbered(1, 20_000)
	for _, settings := range []string{"max_per_ip=1", "cmds_denied=REST"} {
		t.Run(settings, func(t *testing.T) {
			p := newPartner(t, settings)
			p.Put(p.root+"/in/a", content)
			source := filetest.Open(t, connector, p.options)
			sink := filetest.Open(t, connector, p.options)
			wait.For(t, "the connection of the server's startup check has ended", func() bool { return sink.MkdirAll(t.Context(), "/in") == nil })
			r, err := source.OpenAt(t.Context(), "/in/a")
			p.Must(err)
			defer r.Close()
			got := make([]byte, 100)
			for _, offsets := range [][]int{{len(content) / 2, 0}, {len(got)}} {
				for _, at := range offsets {
					if _, err := r.ReadAt(got, int64(at)); err != nil || !strings.HasPrefix(content[at:], string(got)) {
						t.Fatalf("read %q at %d: %v", got, at, err)
					}
				}
				p.Must(sink.MkdirAll(t.Context(), "/out"))
			}
		})
	}
}

func TestPathsAtTheRootAndAsURLs(t *testing.T) {
	p := newPartner(t, "")
	p.Fails("another server", p.Writes(threeRows, p.block(`path = "ftp://other.invalid/in"`)))
	p.Fails("does not accept s3a", p.Writes(threeRows, p.block(`path = "s3a://localhost/in"`)))
	p.Fails("would delete everything", p.Writes(threeRows, p.block(`path = "/", data_save_mode = DROP_DATA`)))
	p.Must(cmp.Or(os.Remove(p.root+"/in"), p.Writes(threeRows, p.block(`path = "/"`))))
	p.Holds(p.root, threeRows)
	p.roundTrip(threeRows, `path = "ftp://localhost/in", remote_verification_enabled = false`)
	p.Must(p.Writes(threeRows, p.block(`path = "ftp://localhost/a%20b"`)))
	p.Holds(p.root+"/a b", threeRows)
}

func TestNamesInGBK(t *testing.T) {
	p := newPartner(t, "")
	const sales = "\xcf\xfa\xca\xdb"
	p.Put(p.root+"/in/"+sales+".json", threeRows)
	onlyNew := p.block(contract.SimpleSchema + ", discovery_mode = new")
	p.Must(cmp.Or(p.Reads("", onlyNew, threeRows), p.Reads("", onlyNew, "")))
	p.Must(p.Reads("", p.block(contract.SimpleSchema+`, control_encoding = GBK, file_filter_pattern = "销售.*"`), threeRows))
	p.Must(p.Writes(threeRows, p.block(`control_encoding = GBK, path = "/销售"`)))
	p.Holds(p.root+"/"+sales, threeRows)
	p.Put(p.root+"/in/"+sales+".json", `{"id":"one"}`)
	p.Fails(`(?m)^error.*"one"`, p.Reads("", p.block(contract.SimpleSchema), ""))
}

func TestUnfinishedAndUnreadableFilesAreReported(t *testing.T) {
	p := newPartner(t, "")
	for _, name := range []string{"old.json", "new.json", "a.json.part", "b.TMP"} {
		p.Put(p.root+"/in/"+name, threeRows)
	}
	p.Must(os.Chtimes(p.root+"/in/old.json", time.Time{}, time.Now().AddDate(0, 0, -2)))
	p.Must(p.Reads("", p.block(contract.SimpleSchema+", min_file_age_seconds = 86400"), threeRows))
	p.Says(`(?s)a.json.part, /in/b.TMP.*younger.*new.json`)
	p.Must(p.Reads("", p.block(contract.SimpleSchema+", filename_extension = part"), threeRows))
	p.Must(os.Mkdir(p.root+"/in/closed", 0o711))
	p.Fails("failed to open directory", p.Reads("", p.block(contract.SimpleSchema), ""))
	p.Must(os.Chmod(p.root+"/in/closed", 0o744))
	p.Fails("closed: permission denied", p.Reads("", p.block(contract.SimpleSchema), ""))
}

// vsftpd requires that data connections resume the TLS session, and that uploads shut TLS down.
func TestFTPS(t *testing.T) {
	t.Parallel()
	cert, key, err := contract.Certificate("localhost")
	pem := t.TempDir() + "/server.pem"
	if err = cmp.Or(err, os.WriteFile(pem, append(cert, key...), 0o600)); err != nil {
		t.Fatal(err)
	}
	settings := "ssl_enable=YES strict_ssl_read_eof=YES ssl_ciphers=HIGH rsa_cert_file=" + pem
	trust := fmt.Sprintf(", tls_truststore_path = %q", pem)
	t.Run(explicit, func(t *testing.T) {
		p := newPartner(t, settings)
		p.Fails("requires TLS", p.Writes(threeRows, p.block("")))
		p.Fails("unknown authority", p.Writes(threeRows, p.block("tls_mode = explicit")))
		p.roundTrip(contract.Numbered(1, 20_000), "tls_mode = explicit"+trust)
	})
	t.Run(implicit, func(t *testing.T) {
		newPartner(t, settings+" implicit_ssl=YES").roundTrip(threeRows, "tls_mode = implicit, connection_mode = active_local"+trust)
	})
	t.Run("client certificate", func(t *testing.T) {
		p := newPartner(t, settings+" require_cert=YES")
		byAddress := fmt.Sprintf(`tls_mode = explicit, host = "127.0.0.1", tls_keystore_path = %q, tls_keystore_password = unneeded`, pem)
		p.Fails("certificate for 127.0.0.1", p.Writes(threeRows, p.block(byAddress+trust)))
		p.Put(p.root+"/in/a.json", threeRows)
		for _, lenient := range []string{", tls_verify_certificate = false", trust + ", tls_truststore_password = unneeded, tls_verify_hostname = false"} {
			p.Must(p.Reads("", p.block(contract.SimpleSchema+", "+byAddress+lenient), threeRows))
		}
	})
	t.Run("no downgrade", func(t *testing.T) {
		p := newPartner(t, "")
		p.Fails("does not offer TLS", p.Writes(threeRows, p.block("tls_mode = explicit")))
	})
}
