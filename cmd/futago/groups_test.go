package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/groupcmd"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestGroupExamples tries what people copy from the handbook.
func TestGroupExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/guide/groups.md")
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
	g := cli.Globals{Dir: t.TempDir()}
	g.LogLevel = "info"
	c := groupcmd.GroupsServeCmd{Config: filepath.Join(g.Dir, "futago.toml")}
	if err := os.WriteFile(c.Config, fmt.Appendf(nil, "data_dir = %q\n[groups]\nrun_dir = %[1]q\n", g.Dir), 0o600); err != nil {
		t.Fatal(err)
	}
	guard := exec.CommandContext(t.Context(), "futago", c.GuardArgs(&g)...)
	guard.Env = append(os.Environ(), "FUTAGO_DIR="+t.TempDir())
	if out, err := guard.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
