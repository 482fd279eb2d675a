package config

import (
	"path"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

const fileMapStore = "org.apache.seatunnel.engine.server.persistence.FileMapStoreFactory"

var mapStoreSpec = &option.Spec{Name: "map-store", Kind: "map-store", Options: slices.Concat([]option.Option{
	toggle("enabled", true, "Back up the state database."),
	noEffect(text("initial-mode", "EAGER", ""), "backups are read only when a cluster restores its state."),
	text("factory-class-name", fileMapStore, "Must be SeaTunnel's."),
	mapping("properties", "`type`, `namespace`, `clusterName`, `storage.type`, `writeDataTimeoutMilliseconds` and the keys of that storage."),
}, allNoEffect("every change is backed up within seconds.", "class-name", "write-delay-seconds", "write-batch-size", "write-coalescing", "offload"))}

// stateMaps are the maps in which SeaTunnel keeps its state. A map-store for other maps is ignored.
var stateMaps = []string{"engine_runningJobInfo", "engine_runningJobState", "engine_finishedJobState", "engine_stateTimestamps", "engine_checkpoint-id-map"}

func (l *loader) mapStore(tree *conf.Node) {
	if tree == nil {
		return
	}
	var first *conf.Field
	for _, f := range tree.Fields {
		for _, e := range f.Value.Fields {
			if near := option.Nearest(e.Key, []string{"map-store"}); e.Key != "map-store" && near != "" {
				l.warn(e.KeyPos, "CFG-012", `did you mean "map-store"?`, "unknown option %q for map %s", e.Key, f.Key)
			}
		}
		store := f.Value.Get("map-store")
		if store == nil || !slices.ContainsFunc(stateMaps, func(m string) bool {
			ok, _ := path.Match(f.Key, m)
			return ok
		}) {
			continue
		}
		if store.Value.Kind != conf.Object {
			l.fail(store.Value.Pos, codeValue, "expected entries below it", "map-store is %s", store.Value.Kind)
			continue
		}
		values, problems := mapStoreSpec.Parse(store.Value)
		l.problems = append(l.problems, problems...)
		for i := range mapStoreSpec.Options {
			o := &mapStoreSpec.Options[i]
			if reason := o.NoEffect; reason != "" && values.Given(o.Key) {
				key := "hazelcast.map." + f.Key + ".map-store." + o.Key
				l.note(key, noEffectNote+reason)
				l.ignored(key, values.KeyPos(o.Key), reason, false)
			}
		}
		switch {
		case !values.Bool("enabled"):
		case first != nil:
			l.warn(store.KeyPos, codeConflict, "ignored", "the state is one database, which the map-store of %s already backs up", first.Key)
		default:
			first = f
			l.readMapStore(values)
			l.cfg.MapStore.Map = f.Key
			l.noteStorage("hazelcast.map."+f.Key+".map-store.properties.", l.cfg.MapStore.Storage.Kind, flatten(values.Tree("properties")))
		}
	}
}

func (l *loader) readMapStore(v *option.Values) {
	m := &l.cfg.MapStore
	*m = MapStore{Enabled: true, ClusterName: l.cfg.ClusterName}
	if class := v.String("factory-class-name"); class != fileMapStore {
		l.problems.Add(v.Problem("factory-class-name", "expected "+fileMapStore, "only SeaTunnel's class is supported"))
	}
	var pairs []option.Pair
	for _, p := range flatten(v.Tree("properties")) {
		switch p.Key {
		case "clusterName": // part of the names of backups, not of the namespace, see db/backup
			m.ClusterName = p.Value
			continue
		case "type":
			if !strings.EqualFold(p.Value, "hdfs") {
				l.fail(p.Pos, codeStorage, "expected hdfs; use storage.type to choose the storage", "map-store: type %q is not supported", p.Value)
			}
		}
		pairs = append(pairs, p)
	}
	if strings.ContainsAny(m.ClusterName, "/\\\x00") || m.ClusterName == ".." {
		l.problems.Add(v.Problem("properties", "expected a name without slashes", "clusterName %q cannot be used as the name of a directory", m.ClusterName))
	}
	m.Storage = readStorage(storageInput{where: "map-store", pos: v.KeyPos("properties"), kind: "hdfs", namespace: "/seatunnel-imap",
		local: "/seatunnel-imap", base: l.shared, pairs: pairs}, &l.problems)
}
