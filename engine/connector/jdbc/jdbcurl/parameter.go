package jdbcurl

import (
	"cmp"
	"strconv"
	"strings"
	"time"
)

// silent are parameters that change nothing here, because what they turn on is always on, or does not exist.
var silent = set(`rewriteBatchedStatements reWriteBatchedInserts useServerPrepStmts cachePrepStmts prepStmtCacheSize prepStmtCacheSqlLimit
	defaultFetchSize defaultRowFetchSize useCursorFetch prepareThreshold preparedStatementCacheQueries useUnicode autoReconnect autoReconnectForPools maxReconnects
	nullCatalogMeansCurrent nullDatabaseMeansCurrent useAffectedRows allowPublicKeyRetrieval stringtype tcpKeepAlive tcpNoDelay useCompression
	useInformationSchema useOldAliasMetadataBehavior noAccessToProcedureBodies generateSimpleParameterMetadata cacheServerConfiguration
	elideSetAutoCommits maintainTimeStats useLocalSessionState useLocalTransactionState useLegacyDatetimeCode useTimezone useJDBCCompliantTimezoneShift
	useSSLKeepAlive binaryTransfer binaryTransferEnable loadBalanceHosts assumeMinServerVersion compatibleMysqlVersion remarks remarksReporting
	usePipelineAuth useBulkStmts useBatchMultiSend serverRSAPublicKeyFile logUnclosedConnections loggerLevel allowNanAndInf emulateUnsupportedPstmts
	preserveInstants forceConnectionTimeZoneToSession cacheCallableStmts callableStmtCacheSize cacheResultSetMetadata metadataCacheSize`)

// dangerous are parameters that read files or run code. A value that turns them off is accepted.
var dangerous = set(`allowLoadLocalInfile allowLoadLocalInfileInPath allowUrlInLocalInfile allowLocalInfile autoDeserialize queryInterceptors statementInterceptors
	exceptionInterceptors connectionLifecycleInterceptors propertiesTransform socketFactory socketFactoryArg sslfactory sslfactoryarg sslhostnameverifier
	sslpasswordcallback authenticationPluginClassName authenticationPlugins clientInfoProvider logger loggerFile profilerEventHandler
	xmlFactoryFactory gsslib jaasApplicationName credentialType servicePrincipalName`)

// keyStores are files of Java that Go cannot read.
var keyStores = set(`trustCertificateKeyStoreUrl clientCertificateKeyStoreUrl trustStore keyStore`)

func set(names string) map[string]bool {
	out := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		out[strings.ToLower(name)] = true
	}
	return out
}

func off(value string) bool {
	return value == "" || strings.EqualFold(value, "false") || strings.EqualFold(value, "none")
}

func on(value string) bool { return value == "" || strings.EqualFold(value, "true") }

func (t *Target) apply(p *parameters) error {
	t.IAM = iamLogin(p, t.Hosts[0])
	for _, name := range p.names {
		key := strings.ToLower(name)
		value := p.values[key]
		switch {
		case key == "sslfactory" && strings.HasSuffix(value, "NonValidatingFactory"): // encrypted, but with any certificate
			t.TLS.Mode = cmp.Or(t.TLS.Mode, "require")
			continue
		case dangerous[key] && off(value), silent[key], keyStores[key] && off(value), iamParameters[key] && t.IAM != nil:
			continue
		case dangerous[key]:
			return bad(name, "remove it", "parameter %s is not allowed, because it can read files or run code", name)
		case keyStores[key]:
			return bad(name, "export its certificates as PEM and name that file in sslrootcert, sslcert and sslkey", "parameter %s names a Java keystore", name)
		}
		known, err := t.common(key, name, value)
		if err == nil && !known {
			if t.Product.MySQLProtocol() {
				known, err = t.mysql(key, name, value)
			} else {
				known, err = t.postgres(key, name, value)
			}
		}
		if err != nil {
			return err
		}
		if !known {
			t.Unknown = append(t.Unknown, name)
		}
	}
	t.encryption(p)
	return nil
}

// common applies parameters that both protocols have.
func (t *Target) common(key, name, value string) (known bool, err error) {
	switch key {
	case "user", "username":
		t.User = value
	case "password":
		t.Password = value
	case "databasename":
		t.Database = value
	case "sslrootcert", "serversslcert", "sslca":
		t.TLS.CA = strings.TrimPrefix(value, "file:")
	case "sslcert":
		t.TLS.Cert = strings.TrimPrefix(value, "file:")
	case "sslkey":
		t.TLS.Key = strings.TrimPrefix(value, "file:")
	case "sslmode": // see encryption
		if t.tlsMode(value) == "" {
			err = t.invalidMode(name)
		}
	case "ssl", "usessl", "requiressl", "verifyservercertificate", "disablesslhostnameverification":
		if _, valid := booleans[strings.ToLower(strings.TrimSpace(value))]; !valid {
			err = bad(name, "valid values are true and false", "parameter %s has an invalid value", name)
		}
	case "connecttimeout", "logintimeout":
		t.Connect, err = t.duration(name, value)
	case "sockettimeout":
		t.Socket, err = t.duration(name, value)
	default:
		return false, nil
	}
	return true, err
}

// duration reads milliseconds for MySQL and seconds for PostgreSQL, as their drivers do.
func (t *Target) duration(name, value string) (time.Duration, error) {
	unit := time.Second
	if t.Product.MySQLProtocol() {
		unit = time.Millisecond
	}
	n, err := strconv.ParseUint(strings.TrimSpace(value), 10, 31)
	if err != nil {
		return 0, bad(name, "a whole number, in milliseconds for MySQL and in seconds for PostgreSQL", "%.40q is not a valid duration", value)
	}
	return time.Duration(n) * unit, nil
}

// modes has the words of all drivers for the modes of TLS.
var modes = map[string]string{
	"disable": "disable", "disabled": "disable", "allow": "prefer", "prefer": "prefer", "preferred": "prefer", "require": "require", "required": "require", "trust": "require",
	"verify-ca": "verify-ca", "verify_ca": "verify-ca", "verify-full": "verify-full", "verify_full": "verify-full", "verify_identity": "verify-full", "verify-identity": "verify-full",
}

// booleans has the drivers' words for true and false. A parameter without a value is true.
var booleans = map[string]bool{"": true, "true": true, "yes": true, "1": true, "false": false, "no": false, "0": false}

// tlsMode returns the mode that a value of sslmode names, or "".
func (t *Target) tlsMode(value string) string {
	value = strings.ToLower(strings.TrimSpace(value))
	if enabled, ok := booleans[value]; ok && value != "" && t.Product == MariaDB { // its driver takes these, too
		if enabled {
			return "verify-full"
		}
		return "disable"
	}
	return modes[value]
}

// invalidMode does not repeat the value: after a wrong separator, it contains the parameters that follow, such as a password.
func (t *Target) invalidMode(name string) error {
	valid := "disable, allow, prefer, require, verify-ca and verify-full"
	switch {
	case t.Product == MariaDB:
		valid = "disable, prefer, trust, verify-ca and verify-full"
	case t.Product.MySQLProtocol():
		valid = "DISABLED, PREFERRED, REQUIRED, VERIFY_CA and VERIFY_IDENTITY"
	}
	return bad(name, "valid values are "+valid, "parameter %s has an invalid value", name)
}

// encryption derives the mode of TLS from the parameters that the drivers have had for it. Their values have been validated.
func (t *Target) encryption(p *parameters) {
	has := func(key string, want bool) bool {
		value, given := p.values[key]
		return given && booleans[strings.ToLower(strings.TrimSpace(value))] == want
	}
	is := func(key string) bool { return has(key, true) }
	isNot := func(key string) bool { return has(key, false) }
	switch mode := t.tlsMode(p.values["sslmode"]); {
	case mode != "":
		t.TLS.Mode = mode
	case isNot("usessl"), isNot("ssl"):
		t.TLS.Mode = "disable"
	case t.TLS.Mode != "": // by a factory
	case is("verifyservercertificate"):
		t.TLS.Mode = "verify-ca"
	case is("ssl") && !t.Product.MySQLProtocol(): // so does pgjdbc
		t.TLS.Mode = "verify-full"
	case is("requiressl"), is("ssl"):
		t.TLS.Mode = "require"
	case t.TLS.CA != "":
		t.TLS.Mode = "verify-ca"
	default:
		t.TLS.Mode = "prefer"
	}
}

func (t *Target) postgres(key, name, value string) (known bool, err error) {
	switch key {
	case "currentschema":
		for s := range strings.SplitSeq(value, ",") {
			s = strings.Trim(strings.TrimSpace(s), `"`)
			if s != "" {
				t.Schemas = append(t.Schemas, s)
			}
		}
	case "applicationname":
		t.Application = value
	case "options":
		err = t.options(name, value)
	case "targetservertype":
		attributes, ok := map[string]string{"any": "any", "primary": "primary", "master": "primary", "secondary": "standby", "slave": "standby",
			"preferprimary": "any", "prefersecondary": "prefer-standby", "preferslave": "prefer-standby"}[strings.ToLower(value)]
		if !ok {
			return true, bad(name, "primary, secondary, preferSecondary or any", "%.40q is not a valid server type", value)
		}
		t.Attributes = attributes
	case "allowmultiqueries": // it always does
	default:
		return false, nil
	}
	return true, err
}

func (t *Target) mysql(key, name, value string) (known bool, err error) {
	switch key {
	case "characterencoding", "charactersetresults", "connectioncollation":
		if !strings.HasPrefix(strings.ToLower(strings.ReplaceAll(value, "-", "")), "utf8") {
			return false, nil // the connection always speaks UTF-8, whatever the tables have
		}
	case "servertimezone", "connectiontimezone", "timezone":
		t.Zone, err = zone(name, value)
	case "sessionvariables":
		err = t.sessionVariables(name, value)
	case "allowmultiqueries":
		t.MultiQueries = booleans[strings.ToLower(strings.TrimSpace(value))]
	case "zerodatetimebehavior":
		behavior, ok := map[string]ZeroDates{"converttonull": ZeroIsNull, "convert_to_null": ZeroIsNull, "round": ZeroIsFirst, "exception": ZeroIsBad}[strings.ToLower(value)]
		if !ok {
			return true, bad(name, "CONVERT_TO_NULL, ROUND or EXCEPTION", "%.40q is not recognized", value)
		}
		t.ZeroDates = behavior
	case "tinyint1isbit", "transformedbitisboolean":
		t.TinyIsBit = on(value)
	case "yearisdatetype":
		t.YearIsDate = on(value)
	default:
		return false, nil
	}
	return true, err
}

// zone reads a time zone as Java does: Asia/Shanghai, UTC, GMT+8, GMT+08:00, +08:00.
func zone(name, value string) (*time.Location, error) {
	text := strings.ReplaceAll(strings.TrimSpace(value), " ", "+") // an unescaped plus
	switch strings.ToUpper(text) {
	case "", "SERVER", "LOCAL":
		return nil, nil
	case "UTC", "GMT", "Z":
		return time.UTC, nil
	}
	offset := strings.TrimPrefix(strings.TrimPrefix(strings.ToUpper(text), "GMT"), "UTC")
	for _, layout := range []string{"-07:00", "-0700", "-07"} {
		padded := offset
		if len(offset) == 2 || (len(offset) > 2 && offset[2] == ':') { // +8, +8:00
			padded = offset[:1] + "0" + offset[1:]
		}
		if at, err := time.Parse(layout, padded); err == nil {
			_, seconds := at.Zone()
			return time.FixedZone(text, seconds), nil
		}
	}
	where, err := time.LoadLocation(text)
	if err != nil {
		return nil, bad(name, "write it as Asia/Shanghai, UTC or GMT+8", "%.40q is not a valid time zone", value)
	}
	return where, nil
}
