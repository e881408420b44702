package wincmd

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestMain(m *testing.M) {
	if os.Getenv("FUTAGO_VAR_V") != "" {
		fmt.Fprintf(os.Stdout, "%q", os.Args[1:])
		return
	}
	m.Run()
}

func TestBindWithCmd(t *testing.T) {
	self, _ := os.Executable()
	for _, value := range []string{"a b", "a & b | c > d", `a "b c" ""&`, `%OS% !OS! ^`, `a b\`, `\"`, "表 (x)"} {
		env := map[string]string{"FUTAGO_VAR_V": value}
		line, err := Bind(fmt.Sprintf(`"%s" %s "-%[2]s-" C:\%[2]s`, self, Reference("FUTAGO_VAR_V")), env)
		if err != nil {
			t.Fatal(err)
		}
		for name, v := range env {
			t.Setenv(name, v)
		}
		cmd := exec.CommandContext(t.Context(), "cmd")
		cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /d /s /c "` + line + `"`}
		if got, err := cmd.CombinedOutput(); string(got) != fmt.Sprintf("%q", []string{value, "-" + value + "-", `C:\` + value}) {
			t.Errorf("%s: got %s, %v", value, got, err)
		}
	}
}
