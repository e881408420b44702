package fleet

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// script answers for each node what its replacement prints.
type script map[futago.FacilityID]string

func (script) Deliver(context.Context, Delivery) error { return nil }

func (s script) Script(_ context.Context, node futago.FacilityID, text string, _ map[string]string) (string, error) {
	if text == inspectLinux {
		return "FUTAGO_SCRIPT=/d/runs/x/script\nmachine=x86_64\nrunning=" + string(node), nil
	}
	return cmp.Or(s[node], "upgraded=2"), nil
}

func TestWavesStopAtTheFirstFailure(t *testing.T) {
	agents, nodes := []futago.AgentStatus{{KnownAs: []string{"Down.example"}}}, []futago.Node{{ID: "down"}}
	for _, id := range []futago.FacilityID{"new", "1", "2", "3", "4", "5"} {
		nodes, agents = append(nodes, futago.Node{ID: id}), append(agents, futago.AgentStatus{Platform: futago.PlatformLinux, Serves: []futago.FacilityID{id}})
	}
	for want, cluster := range map[string]script{
		"upgraded upgraded upgraded upgraded upgraded": {},
		"failed outdated outdated outdated outdated":   {"1": "silence"},
		"skipped failed outdated outdated outdated":    {"1": "skipped=no", "2": "silence"},
		"upgraded failed upgraded outdated outdated":   {"2": "silence"},
	} {
		u, hosts, got := Upgrade{cluster, []AgentPackage{{Name: "futago-linux-amd64", SHA256: "new"}}, 2, time.Minute, func(*Host) {}}, Hosts(agents, nodes), []string{}
		u.Inspect(t.Context(), hosts)
		u.Replace(t.Context(), hosts)
		for _, h := range hosts {
			got = append(got, string(h.Outcome))
		}
		if strings.Join(got, " ") != "unreachable current "+want {
			t.Errorf("%v: got %v", cluster, got)
		}
	}
}

func TestOnlyPackagesAreServed(t *testing.T) {
	dir := t.TempDir()
	err := os.MkdirAll(dir+"/agents/futago-dir", 0o700)
	for _, name := range []string{"futago.toml", "agents/notes", "agents/futago-agent.msi"} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	files := FilesOf(dir)
	if list, failed := files.List(); err != nil || len(list) != 2 || list[0].Name != "futago-agent.msi" || list[1].Name != ownName() {
		t.Error(list, err, failed)
	}
	for _, name := range []string{"notes", "futago-dir", "futago-dir/../../futago.toml", ""} {
		if _, err := files.Open(name); futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("%q: %v", name, err)
		}
	}
	if _, _, err := files.Part(Delivery{Name: "futago-agent.msi", SHA256: "other"}, "list"); futago.CodeOf(err) != futago.CodeConflict {
		t.Error(err)
	}
}

type interrupted struct {
	script
	cancel func()
}

func (c interrupted) Script(context.Context, futago.FacilityID, string, map[string]string) (string, error) {
	c.cancel()
	return "", errors.New("its outcome is not known yet")
}

func TestInterruptedInspectionIsNoFailure(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	h, u := &Host{Outcome: Outdated}, Upgrade{Cluster: interrupted{cancel: cancel}, Done: func(*Host) {}}
	u.Inspect(ctx, []*Host{h})
	if h.Outcome != Unreachable {
		t.Errorf("%+v", h)
	}
}

func TestOldAgentSaysThatACrashChangedNothing(t *testing.T) {
	program := filepath.Join(t.TempDir(), "new")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nkill -KILL $$\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", replaceLinux)
	cmd.Env = append(os.Environ(), "FUTAGO_PROGRAM=", "FUTAGO_UPGRADE="+program)
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "nothing was changed") {
		t.Errorf("%v: %s", err, out)
	}
}
