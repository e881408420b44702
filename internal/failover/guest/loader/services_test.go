package loader

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func TestOnlyTheServiceEnds(t *testing.T) {
	name := fmt.Sprint("web", os.Getpid())
	program := filepath.Join(t.TempDir(), name)
	if err := os.Symlink("/bin/sleep", program); err != nil {
		t.Fatal(err)
	}
	var processes []*exec.Cmd
	for range 3 {
		cmd := exec.CommandContext(t.Context(), program, "60")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		for inspect(cmd.Process.Pid).name != name { // the kernel renames it a moment later
			time.Sleep(time.Millisecond)
		}
		processes = append(processes, cmd)
	}
	var s services
	s.watch([]string{name})
	s.update(map[string]int{})
	for _, step := range []struct {
		process, missing int
		continues        bool
	}{{2, 0, true}, {0, 0, false}, {1, 1, false}} {
		cmd := processes[step.process]
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		missing := s.update(map[string]int{})
		continues := s.outlives(name, cmd.Process.Pid)
		if continues != step.continues || len(missing) != step.missing {
			t.Errorf("continues=%t and missing=%q, want %+v", continues, missing, step)
		}
	}
}
