package docscmd

import (
	"cmp"
	"fmt"
	"strings"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/seatunnel"
	"seikan/engine/plugin"
	"seikan/web"
)

var exitMeanings = []struct {
	code    int
	meaning string
}{
	{exit.OK, "Success. The job finished or stopped with a savepoint."},
	{exit.Failed, "The job or command failed, a comparison found differences, or `doctor` reported warnings."},
	{exit.Usage, "The command line is invalid, or `doctor` found problems."},
	{exit.Config, "The job file or configuration is invalid, or `check` found that a run would fail."},
	{exit.NotFound, "The job, node or plugin is unknown."},
	{exit.Canceled, "The job was canceled or stopped by SIGTERM. In [the forms for scripts](../orchestrate.md#forms-for-scripts), also a savepoint."},
	{exit.Running, "The job is already running, so it was not started again, as with `run --restore last`."},
	{exit.Unreachable, "In the forms for scripts: the cluster is unreachable."},
	{exit.Refused, "In the forms for scripts: the request is refused."},
	{exit.Signal, "A second Ctrl-C terminated the process, or a signal has ended a form for scripts."},
}

func exitCodesPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Exit codes\n\nThe `seikan` command ends with one of these exit codes.\n\n| Code | Meaning |\n|---|---|\n")
	for _, e := range exitMeanings {
		fmt.Fprintf(&b, "| %d | %s |\n", e.code, e.meaning)
	}
	fmt.Fprintf(&b, "\n`seatunnel.sh` keeps SeaTunnel's exit codes: %d for help and invalid options, and 1 for later errors.\n",
		seatunnel.UsageCode)
	return b.String()
}

// schemeVariables has the environment variables that complete the URLs of a connector, besides its Scheme.PasswordVariable.
var schemeVariables = map[string]string{
	"ADLSFile": "AZURE_STORAGE_ACCOUNT AZURE_STORAGE_KEY",
	"CosFile":  "TENCENTCLOUD_SECRET_ID TENCENTCLOUD_REGION",
	"GcsFile":  "GOOGLE_APPLICATION_CREDENTIALS STORAGE_EMULATOR_HOST",
	"HdfsFile": "HADOOP_CONF_DIR",
	"Hive":     "HADOOP_CONF_DIR",
	"Jdbc":     "PGPASSWORD PGPASSFILE MYSQL_PWD",
	"ObsFile":  "OBS_ACCESS_KEY_ID OBS_ENDPOINT",
	"OssFile":  "OSS_ACCESS_KEY_ID OSS_ENDPOINT OSS_REGION",
	"S3File":   "AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_REGION AWS_ENDPOINT_URL",
}

func schemesPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# URL schemes\n\n" +
		"`seikan copy`, `look` and `verify` take these URLs. The page of each connector has the options for `--set`.\n" +
		"The [page of each system](../connectors/README.md) describes its other ways to log in.\n\n" +
		"| URL | Schemes | Connector | Environment variables |\n|---|---|---|---|\n")
	code := func(words ...string) string { return strings.ReplaceAll("`"+strings.Join(words, "`, `")+"`", "``", "") }
	for _, spec := range plugin.Specs("source") {
		s := plugin.SchemeOf(spec.Name)
		if s == nil || s.Form == "" {
			continue
		}
		variables := strings.Fields(s.PasswordVariable + " " + schemeVariables[spec.Name])
		fmt.Fprintf(&b, "| %s | %s | [%s](%s) | %s |\n",
			cell(code(strings.Split(s.Form, ", ")...)), code(s.Names...), spec.Name, pageName(spec), code(variables...))
	}
	b.WriteString("\nA path without a scheme is a local file or folder, `-` is the standard input or output, and `@NAME/TABLE` uses a\n" +
		"[connection](../connections.md). `https://HOST/FILE` can only be a source, and is downloaded to `$TMPDIR`.\n")
	return b.String()
}

func apiRoutesPage() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n# API routes\n\nThe routes of the console's API are below `%s`. "+
		"Each requires the [role](../access.md) in the table, or a higher one.\n"+
		"`%[2]s/openapi.json` describes their parameters and answers. SeaTunnel's calls are in [REST API](rest-api.md).\n\n"+
		"| Route | Role | |\n|---|---|---|\n", generated, web.APIPrefix)
	for _, r := range web.APIRoutes {
		fmt.Fprintf(&b, "| `%s %s` | %s | %s |\n", r.Method, r.Path, cmp.Or(string(r.Role), "none"), cell(r.Do.Summary))
	}
	return b.String()
}
