package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestGroupExamples tries what people copy from the handbook.
func TestGroupExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/groups.md")
	if err != nil {
		t.Fatal(err)
	}
	file := regexp.MustCompile("(?s)groups set - <<end\n(.*?)\nend\n").FindSubmatch(page)
	list, err := yamljson.Read[futago.Group](file[1])
	if err != nil || len(list) != 1 {
		t.Fatalf("%d groups, %v", len(list), err)
	}
	if err := list[0].Validate(); err != nil {
		t.Error(err)
	}
}

func TestGroupGuardUsesTheServicesDirectory(t *testing.T) {
	g := globals{Dir: t.TempDir()}
	g.LogLevel = "info"
	c := groupsServeCmd{Config: filepath.Join(g.Dir, "futago.toml")}
	if err := os.WriteFile(c.Config, fmt.Appendf(nil, "data_dir = %q\n[groups]\nrun_dir = %[1]q\n", g.Dir), 0o600); err != nil {
		t.Fatal(err)
	}
	guard := exec.CommandContext(t.Context(), "futago", c.guardArgs(&g)...)
	guard.Env = append(os.Environ(), "FUTAGO_DIR="+t.TempDir())
	if out, err := guard.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestReachedHost(t *testing.T) {
	for w, want := range map[futago.GroupWord]string{
		{Verb: futago.GroupVerbMove}: "b", {Verb: futago.GroupVerbMove, Host: "b"}: "b",
		{Verb: futago.GroupVerbStart}: "ab", {Verb: futago.GroupVerbStart, Host: "a"}: "a",
	} {
		got := ""
		for _, now := range []futago.MemberID{"a", "b"} {
			if reachedHost(w, "a", now) {
				got += string(now)
			}
		}
		if got != want {
			t.Errorf("%+v from a succeeds on %q, want %q", w, got, want)
		}
	}
}

func TestUnprovenMonitors(t *testing.T) {
	on := futago.GroupOnHostStatus{Host: "b", HeardAt: time.Now()}
	on.Monitors = []futago.CheckStatus{{Name: "good", State: futago.CheckOK}, {Name: "retrying", State: futago.CheckOK, Detail: "refused"}}
	g := futago.GroupStatus{State: futago.GroupState{Host: "b", Paused: []string{"paused"}}, On: []futago.GroupOnHostStatus{on}}
	g.Monitors = []futago.GroupMonitor{{Name: "good"}, {Name: "retrying"}, {Name: "paused"}, {Name: "new"}}
	if got := fmt.Sprint(unprovenMonitors(&g)); got != "[retrying new]" {
		t.Error(got)
	}
}

func TestGroupProblem(t *testing.T) {
	for want, st := range map[string]futago.ClusterStatus{
		"":      {Groups: []futago.GroupPlace{{Group: "web"}}},
		"down":  {Groups: []futago.GroupPlace{{Group: "web"}, {Needs: "down"}}},
		"unfit": {Groups: []futago.GroupPlace{{Unfit: "unfit"}}},

		"cannot read the failover groups":      {GroupsUnknown: "cannot read the failover groups"},
		"host a is barred from running groups": {BarredHosts: []futago.GroupHostState{{Host: "a"}}},
	} {
		if got := groupProblem(&st); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestWitnessWarnsOfDir(t *testing.T) {
	for data, want := range map[string]bool{"/var/lib/futago-witness": true, "/srv/w": false} {
		var out strings.Builder
		witnessDir{data}.warnOfDir(&env{err: &out, global: &globals{Dir: "w"}})
		if strings.Contains(out.String(), "pass --data") != want {
			t.Errorf("with %s: %q", data, &out)
		}
	}
}
