package shim

import (
	"cmp"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/sys/windows"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/wincmd"
)

// user is who runs a command: always that of this process, for Windows wants a password
// for others.
type user struct{}

func findUser(name string) (*user, error) {
	if name != "" && !isOwnAccount(name) {
		return nil, futago.Errorf(futago.CodeInvalid, "on Windows, commands run as the user of the agent's service").
			WithAction("leave the user out of the job, or let the service run as %s", name)
	}
	return &user{}, nil
}

func isOwnAccount(name string) bool {
	wanted, _, _, err := windows.LookupSID("", strings.TrimPrefix(name, `.\`))
	own, failed := windows.GetCurrentProcessToken().GetTokenUser()
	return err == nil && failed == nil && own.User.Sid.Equals(wanted)
}

// environment is what the user finds, whatever he runs.
func (*user) environment() []string { return os.Environ() }

// directory is where commands start that were not told where.
func (*user) directory() string { return os.TempDir() }

// shell returns a command that runs a line. Its quotes are the line's own.
func (*user) shell(line string, _ bool) *exec.Cmd {
	path := cmp.Or(os.Getenv("ComSpec"), `C:\Windows\System32\cmd.exe`)
	cmd := &exec.Cmd{Path: path, SysProcAttr: process.Group()}
	cmd.SysProcAttr.CmdLine = `cmd /d /s /c "` + line + `"`
	return cmd
}

func (*user) own(string) error { return nil }

func (*user) do(f func() error) error { return f() }

// interpreter returns "" for the shell, which runs a script by its name.
func interpreter(command string) string { return wincmd.Interpreter(command) }

func expand(variable string) string { return "%" + variable + "%" }

// scriptSuffix is by what PowerShell and the shell know their scripts.
func scriptSuffix(command string) string {
	c := strings.ToLower(command)
	switch {
	case command == "":
		return ".cmd"
	case strings.Contains(c, "powershell"), strings.Contains(c, "pwsh"):
		return ".ps1"
	}
	return ""
}
