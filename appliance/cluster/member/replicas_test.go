package member

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// replicaNodes reads one word for each node: v(oter), h(ybrid) or w(orker), followed by - without a replica, ? if it has just
// gone offline or lags, and ! if it is lost. The ID is the position.
func replicaNodes(text string) (nodes []Node) {
	for i, word := range strings.Fields(text) {
		n := Node{ID: strconv.Itoa(i), Role: Hybrid, Voter: word[0] == 'v', NoReplica: strings.Contains(word, "-")}
		n.Alive = !strings.ContainsAny(word, "?!")
		if word[0] == 'w' {
			n.Role = Worker
		}
		if strings.Contains(word, "!") {
			n.Absent = time.Hour
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func TestReplicasAreAddedBeforeOthersAreDropped(t *testing.T) {
	t.Parallel()
	for cluster, want := range map[string]string{
		"v w w w w":           "",
		"v v v h- h h":        "",
		"v v v h h h h":       "-6 -5",
		"v v v w w h h":       "-4 -3",
		"v v v w w h-":        "+5 -4",
		"v v v w w h?":        "",
		"v v v h h? h-":       "",
		"v v v h h! w-":       "+5 -4",
		"v v v h h! h-?":      "",
		"v v v h- w-":         "+3 +4",
		"v v v v v w- w- w-":  "+5 +6",
		"v v v! h h h-":       "",
		"v w w w w w w- h- w": "+7 -8 -5 -4",
	} {
		nodes := replicaNodes(cluster)
		var steps []string
		for range 10 {
			step, ok := NextReplicaStep(nodes, 5, ReplaceAfter)
			if !ok {
				break
			}
			nodes[slices.IndexFunc(nodes, func(n Node) bool { return n.ID == step.ID })].NoReplica = step.Kind == DropReplica
			steps = append(steps, map[StepKind]string{AddReplica: "+", DropReplica: "-"}[step.Kind]+step.ID)
		}
		if got := strings.Join(steps, " "); got != want {
			t.Errorf("%s: the steps are %q, want %q", cluster, got, want)
		}
	}
}

func TestOnlyAReplicaGetsAVote(t *testing.T) {
	t.Parallel()
	if step, ok := NextStep(replicaNodes("v h- h-"), 1, ReplaceAfter); ok {
		t.Error(step)
	}
}

func TestTheStateIsLostOnlyIfNoReplicaCanExist(t *testing.T) {
	t.Parallel()
	empty := Answer{NodeID: "new", Backups: true}
	holder := Answer{NodeID: "old", ClusterID: "ours"}
	without := Answer{NodeID: "old", ClusterID: "ours", NoReplica: true}
	for name, c := range map[string]struct {
		voter, spare, other Answer
		want                Loss
	}{
		"empty disks":             {empty, empty, without, Restorable},
		"a worker is offline":     {empty, empty, Answer{}, Restorable},
		"a spare was filling":     {empty, without, without, Restorable},
		"restored already":        {Answer{NodeID: "new", ClusterID: "next"}, empty, without, Restorable},
		"no backups":              {Answer{NodeID: "new"}, empty, without, NoBackup},
		"a spare is offline":      {empty, Answer{}, without, MayExist},
		"a spare has its disk":    {empty, holder, without, MayExist},
		"an unknown replica":      {empty, empty, holder, MayExist},
		"the replicas have moved": {without, without, without, MayExist},
	} {
		members := []Surveyed{{Voter: true, Replica: true, Answer: c.voter}, {Replica: true, Answer: c.spare}, {Answer: c.other}}
		if got := JudgeLoss("ours", members); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
	if JudgeLoss("ours", nil) != MayExist {
		t.Error("the state is lost although no member is known")
	}
}
