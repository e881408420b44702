package process

import (
	"errors"
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/windows"
)

func TestFindWithOpenHandle(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "cmd", "/c", "set /p x=& exit 259") // STILL_ACTIVE
	input, _ := cmd.StdinPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	pid := cmd.Process.Pid
	handle, err := windows.OpenProcess(windows.SYNCHRONIZE, false, uint32(pid))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = windows.CloseHandle(handle) }()
	if _, err := Find(pid); err != nil {
		t.Errorf("while it runs: %v", err)
	}
	_, _ = input.Close(), cmd.Wait()
	if _, err := Find(pid); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("after its exit: %v", err)
	}
}
