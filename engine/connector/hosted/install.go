// Package hosted runs connectors of SeaTunnel from the user's unmodified jars, each block of a job in its own child JVM.
//
// Start reading at install.go, which finds the jars, and continue with source.go and sink.go. wire.go lists the requests that java/
// answers. A connector may lose rows by itself, so the package never promises a guarantee. It never passes stored bytes to Java unless
// this installation has sealed them.
package hosted

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Settings are those of a node, or of local mode.
type Settings struct {
	JavaOptions []string
	HeapBytes   int64 // of each JVM; 0 means 512 MiB
	// Allows reports whether the administrator has allowed a plugin. nil allows all.
	Allows func(name string) bool
}

const (
	defaultHeapBytes = 512 << 20
	// overheadBytes is what a JVM takes beside its heap.
	overheadBytes = 150 << 20

	mappingFile = "connectors/plugin-mapping.properties"
	starterFile = "starter/seatunnel-starter.jar"
)

var configured atomic.Pointer[func() Settings]

// Configure tells how to find the settings. find is called often, but only if a hosted plugin is installed.
func Configure(find func() Settings) { configured.Store(&find) }

func settings() (s Settings) {
	if find := configured.Load(); find != nil {
		s = (*find)()
	}
	s.HeapBytes = cmp.Or(s.HeapBytes, defaultHeapBytes)
	return s
}

// connector is a plugin that the mapping of a SEATUNNEL_HOME names.
type connector struct {
	home, kind, name string
	artifact         string   // the name of its jar without the version
	jars             []string // that match; exactly one is needed
}

var mappingLine = lazyregexp.New(`(?m)(?:^|\r)[\x{FEFF} \t]*seatunnel\.(source|sink)\.([^\s=:]+)[ \t]*[=:][ \t]*"?([\w.-]+)`)

// mapped returns the plugins that a SEATUNNEL_HOME names, without their jars.
func mapped(home string) (all []connector) {
	if home == "" {
		return nil
	}
	text, _ := os.ReadFile(filepath.Join(home, mappingFile)) // see Explain
	for _, m := range mappingLine.FindAllStringSubmatch(string(text), -1) {
		c := connector{home: home, kind: m[1], name: m[2], artifact: m[3]}
		all = append(slices.DeleteFunc(all, c.isSame), c)
	}
	return all
}

func (c connector) isSame(other connector) bool {
	return c.kind == other.kind && strings.EqualFold(c.name, other.name)
}

// withJars returns c with its jars. A version begins with a digit, because connector-http must not match connector-http-jira.
func (c connector) withJars() connector {
	c.jars = c.glob("connectors/"+c.artifact+".jar", "connectors/"+c.artifact+"-[0-9]*.jar")
	return c
}

func (c connector) glob(patterns ...string) (paths []string) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(c.home), pattern) // the pattern is valid
		for _, name := range names {
			paths = append(paths, filepath.Join(c.home, name))
		}
	}
	return paths
}

// ownJars returns the jars whose classes precede those of the installation.
func (c connector) ownJars() []string {
	isOfConnector := func(path string) bool { return strings.HasPrefix(path, filepath.Join(c.home, "plugins/connector-")) }
	shared := slices.DeleteFunc(c.glob("plugins/*/lib/*.jar"), isOfConnector)
	return slices.Concat(c.jars, c.glob("plugins/"+c.artifact+"/*.jar", "plugins/"+c.artifact+"/lib/*.jar"), shared)
}

// problem returns the step that a job needs before it can use the plugin, or nil.
func (c connector) problem() error {
	switch {
	case len(c.jars) == 0:
		return advice.Errorf("the jar of %s is not installed; copy %s-VERSION.jar from your SeaTunnel to %s",
			c.name, c.artifact, filepath.Join(c.home, "connectors"))
	case len(c.jars) > 1:
		return advice.Errorf("%s has several jars; remove all but one of %s", c.name, strings.Join(c.jars, ", "))
	case c.glob(starterFile) == nil:
		return advice.Errorf("%s needs SeaTunnel's API; copy seatunnel-starter.jar of the same release to %s", c.name, filepath.Join(c.home, starterFile))
	}
	if allows := settings().Allows; allows != nil && !allows(c.name) {
		return advice.Errorf("the hosted connector %s is not allowed on this node; an administrator must add it, with the groups that may use it, "+
			"to seatunnel.seikan.hosted-connectors.allow in seatunnel.yaml, and restart the node", c.name)
	}
	return nil
}

func (c connector) public() *plugin.Hosted {
	return &plugin.Hosted{Kind: c.kind, Name: c.name, Jar: c.jars[0], Digest: c.digest, MemoryBytes: settings().HeapBytes + overheadBytes,
		Describe: func(ctx context.Context) (*option.Spec, error) { return describe(ctx, c) }}
}

// digests has the SHA-256 of jars, by their path, size and time.
var digests sync.Map

func (c connector) digest() (string, error) {
	file, err := os.Open(c.jars[0])
	if err != nil {
		return "", err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return "", err
	}
	key := fmt.Sprint(file.Name(), " ", info.Size(), info.ModTime().UnixNano())
	if known, ok := digests.Load(key); ok {
		return known.(string), nil
	}
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", err
	}
	digest := hex.EncodeToString(hash.Sum(nil))
	digests.Store(key, digest)
	return digest, nil
}

// Installed returns the plugins that have a jar in a SEATUNNEL_HOME, whether or not jobs can use them.
func Installed(home string) (out []*plugin.Hosted) {
	for _, c := range mapped(home) {
		if c = c.withJars(); len(c.jars) > 0 {
			out = append(out, c.public())
		}
	}
	return out
}

// installation implements plugin.Host.
type installation struct{}

func init() { plugin.RegisterHost(installation{}) }

func find(kind, name string) (c connector, found bool) {
	if name == "" { // options outside of plugins are looked up, too
		return c, false
	}
	all := mapped(jvm.Home())
	at := slices.IndexFunc(all, connector{kind: kind, name: name}.isSame)
	if at < 0 {
		return c, false
	}
	return all[at].withJars(), true
}

// Source implements plugin.Host.
func (installation) Source(name string) *plugin.SourceFactory {
	c, found := find("source", name)
	if !found || c.problem() != nil {
		return nil
	}
	return &plugin.SourceFactory{Spec: c.spec(), Hosted: c.public(), New: c.newSource}
}

// Sink implements plugin.Host.
func (installation) Sink(name string) *plugin.SinkFactory {
	c, found := find("sink", name)
	if !found || c.problem() != nil {
		return nil
	}
	return &plugin.SinkFactory{Spec: c.spec(), Hosted: c.public(), New: c.newSink, MultiTable: true, Prototype: (*sink)(nil),
		Promises: plugin.AllPromises(plugin.NotKept("it is a hosted connector"))}
}

// List implements plugin.Host.
func (installation) List() []*plugin.Hosted { return Installed(jvm.Home()) }

// Explain implements plugin.Host.
func (installation) Explain(kind, name string) error {
	if c, found := find(kind, name); found {
		return c.problem()
	}
	home := connector{home: jvm.Home()}
	if home.home == "" || kind == "transform" {
		return nil
	}
	for _, path := range home.glob("connectors/*.jar") {
		artifact := jarSuffix.ReplaceAllString(filepath.Base(path), "")
		isMapped := slices.ContainsFunc(mapped(home.home), func(c connector) bool { return c.artifact == artifact })
		if !isMapped && resembles(artifact, name) {
			return advice.Errorf("no jar is mapped to %s; add the line \"seatunnel.%s.%s = %s\" to %s, which must be readable and in UTF-8",
				name, kind, name, artifact, filepath.Join(home.home, mappingFile))
		}
	}
	return nil
}

var jarSuffix = lazyregexp.New(`(-\d.*)?\.jar$`)

// resembles reports whether the name of a jar has all words of a plugin's name, as connector-cdc-oracle has those of Oracle-CDC.
func resembles(artifact, name string) bool {
	lacks := func(word string) bool { return !strings.Contains(strings.ToLower(artifact), word) }
	return !slices.ContainsFunc(strings.Split(strings.ToLower(name), "-"), lacks)
}

var forced = sync.OnceValue(func() []string { return strings.Split(os.Getenv("SEIKAN_FORCE_HOSTED"), ",") })

// Overrides implements plugin.Host.
func (installation) Overrides(name string) bool { return slices.Contains(forced(), name) }
