//go:build connectors

package sftpfile

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
)

func TestMain(m *testing.M) { contract.Main(m) }

func TestAnOldServerThatDoesNotRename(t *testing.T) {
	e := parts.Own(t, "sftp", "SFTP_CONFIG=KexAlgorithms diffie-hellman-group-exchange-sha256\nCiphers aes128-cbc", "SFTP_ARGS=-P rename,posix-rename").Env
	s, rows := contract.NewShell(t), contract.Numbered(1, 3)
	_, number, _ := strings.Cut(e["SFTP_ADDR"], ":")
	block := fmt.Sprintf("SftpFile { host = localhost, port = %s, user = %s, keyfile = %q, path = in, tmp_path = tmp, file_format_type = json\n", number, e["SFTP_USER"], e["SFTP_KEY_FILE"])
	s.Fails("legacy_algorithms", s.Writes(rows, block+"}"))
	s.Fails("unsupported algorithm", s.Writes(rows, block+"legacy_algorithms = [rot13] }"))
	block += "legacy_algorithms = [aes128-cbc]\n"
	s.Fails("refuses to rename(?s:.*)publish_mode = direct", s.Writes(rows, block+"}"))
	s.Must(s.Writes(rows, block+"publish_mode = direct }"))
	s.Holds(e["SFTP_FILES"]+"/in", rows)
}

func TestDropDataFailsIfTheAccountMayNotDelete(t *testing.T) {
	e := parts.Own(t, "sftp", "SFTP_ARGS=-P remove,rmdir").Env
	s, rows := contract.NewShell(t), contract.Numbered(1, 3)
	_, number, _ := strings.Cut(e["SFTP_ADDR"], ":")
	block := fmt.Sprintf("SftpFile { host = localhost, port = %s, user = %s, keyfile = %q, path = in, tmp_path = tmp, file_format_type = json\n", number, e["SFTP_USER"], e["SFTP_KEY_FILE"])
	s.Must(s.Writes(rows, block+"}"))
	s.Fails("error: job .*empty .*permission denied", s.Writes(contract.Numbered(4, 6), block+"data_save_mode = DROP_DATA }"))
	s.Holds(e["SFTP_FILES"]+"/in", rows)
}
