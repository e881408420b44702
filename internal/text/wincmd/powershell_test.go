package wincmd

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestUnsafeCodeIsRefused(t *testing.T) {
	for line, advice := range map[string]string{
		`powershell -Command "tool --name='§'"`:                  "whole word",
		`powershell -Command "tool /out:'§'"`:                    "whole word",
		`powershell -Command "Write-Output \"n $('§'.Length)\""`: "inside $( )",
		`powershell -Command "§"`:                                "write & before",
		`powershell -NoProfile -ExecutionPolicy Bypass §`:        "write & before",
		`powershell "cd x; § -Fast"`:                             "write & before",
		`echo "${FUTAGO_VAR_F}" §`:                               "--platform windows",
	} {
		if got, err := bound(line, "May report"); err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("%s: got %s, %v", line, got, err)
		}
	}
}

func TestWithPowerShell(t *testing.T) {
	for line, script := range map[string]bool{`C:\a.PS1 x`: true, `"C:\a b.ps1"`: true, `"%S%" x`: true, `type a.ps1`: false, `pwsh a.ps1`: false} {
		if got := WithPowerShell(line, map[string]string{"S": "a b.ps1"}); script && got != PowerShell+" -File "+line || !script && got != line {
			t.Errorf("%s: got %s", line, got)
		}
	}
}

func TestCodeWithPowerShell(t *testing.T) {
	tier.Lab(t)
	pwsh := os.Getenv("FUTAGO_TEST_PWSH")
	if pwsh == "" {
		t.Skip("set FUTAGO_TEST_PWSH to the path of pwsh")
	}
	const value, start = `May 'report'; $(exit 3) "x"`, `powershell -NoProfile -Command "`
	env, script, want := map[string]string{"FUTAGO_VAR_V": value}, "function tool { $args -join '|' }\n", ""
	for code, output := range map[string]string{
		`tool §`: "§", `tool --name=§ x`: "--name=§|x", `tool '--name=§' x`: "--name=§|x", `tool \"a § $(1) §\"`: "a § 1 §", `tool 'a § §'`: "a § §",
		`$v='§'; $v`: "§", `@{a='§'}.a`: "§", `tool §.txt`: "§.txt", `Write-Output -InputObject:'§'`: "§", `tool C:\in\§`: `C:\in\§`,
	} {
		line, err := Bind(start+strings.ReplaceAll(code, "§", Reference("FUTAGO_VAR_V"))+`"`, env)
		if err != nil {
			t.Fatalf("%s: %v", code, err)
		}
		script += strings.ReplaceAll(line[len(start):len(line)-1], `\"`, `"`) + "\n"
		want += strings.ReplaceAll(output, "§", value) + "\n"
	}
	cmd := exec.CommandContext(t.Context(), pwsh, "-NoProfile", "-Command", script)
	cmd.Env = append(os.Environ(), "POWERSHELL_TELEMETRY_OPTOUT=1")
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	if got, err := cmd.CombinedOutput(); err != nil || string(got) != want {
		t.Errorf("%v\n%s\ngot:\n%s\nwant:\n%s", err, script, got, want)
	}
}
