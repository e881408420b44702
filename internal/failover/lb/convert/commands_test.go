package convert

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

func TestScriptArgumentsSurviveTheShell(t *testing.T) {
	for args, want := range map[string]string{
		`http://192.0.2.3/h?a=1&b=2`: `http://192.0.2.4/h?a=1&b=2,`,
		`pa$$word a;b (c)`:           `pa$$word,a;b,(c),`,
		`'a && $b' c&d e\&f`:         `a && $b,c&d,e&f,`,
		`a | tr a b`:                 `b,`,
		`a && printf $?`:             `a,0`,
	} {
		line := forAnyServer(commandLine(&statement{args: []string{"printf %s, " + args}}), "192.0.2.3")
		got, err := exec.CommandContext(t.Context(), "sh", "-c", "FUTAGO_SERVER=192.0.2.4; "+line).Output()
		if err != nil || string(got) != want {
			t.Errorf("%s printed %q (%v), want %q", line, got, err, want)
		}
	}
}

func TestBashSyntaxKeepsItsResult(t *testing.T) {
	for script, healthy := range map[string]bool{
		`[[ -d '/' ]] && exit 1 || exit 0`: false,
		`[[ -d / ]]`:                       true,
		`false &>/dev/null`:                false,
	} {
		line := withBash(commandLine(&statement{args: []string{script}}))
		if err := exec.CommandContext(t.Context(), "sh", "-c", line).Run(); (err == nil) != healthy {
			t.Errorf("%s: got %v, want healthy = %t", line, err, healthy)
		}
	}
}

func TestSystemctlScriptGetsAWarning(t *testing.T) {
	r, err := Convert([]byte(`vrrp_script app {
  script "/usr/bin/systemctl is-active app"
}
vrrp_instance web {
  virtual_ipaddress {
    192.0.2.20/24
  }
  track_script {
    app
  }
}`), "web")
	if err != nil || len(r.Group.Monitors) != 1 || !strings.Contains(fmt.Sprint(r.Notes), "daemon-reload") {
		t.Errorf("got %+v, %v", r, err)
	}
}
